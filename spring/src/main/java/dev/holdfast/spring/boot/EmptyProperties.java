package dev.holdfast.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Makes an empty value of {@link HoldfastProperties} mean unset, as from <code>${GRACE_PERIOD:}</code>. Spring Boot converts it to
 * null, and would then report the property as unknown. Properties that are really unknown never reach the handler.
 */
final class EmptyProperties implements ConfigurationPropertiesBindHandlerAdvisor {

    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("holdfast");

    @Override
    public BindHandler apply(BindHandler parent) {
        return new AbstractBindHandler(parent) {
            // The superclass does not forward this call, and the handler binds the application's properties too.
            @Override
            public Object onCreate(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
                return parent.onCreate(name, target, context, result);
            }

            @Override
            public void onFinish(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
                    throws Exception {
                // For a property that is not set, the context still has the previous one.
                ConfigurationProperty found = context.getConfigurationProperty();
                if (result == null && PREFIX.isParentOf(name) && found != null && name.equals(found.getName()))
                    super.onSuccess(name, target, context, "");
                super.onFinish(name, target, context, result);
            }
        };
    }
}
