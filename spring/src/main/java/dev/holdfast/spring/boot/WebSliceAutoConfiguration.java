package dev.holdfast.spring.boot;

import dev.holdfast.spring.HoldfastMethods;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportSelector;
import org.springframework.core.type.AnnotationMetadata;

/** Adds the web support to a {@code @WebMvcTest} or {@code @WebFluxTest} that has turned the annotations on. */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
@ConditionalOnBean(HoldfastMethods.class)
@Import(WebSliceAutoConfiguration.WebSupport.class)
final class WebSliceAutoConfiguration {

    /** Created by Spring. */
    WebSliceAutoConfiguration() {}

    /** By name, because the configurations are package-private. */
    static final class WebSupport implements ImportSelector {

        @Override
        public String[] selectImports(AnnotationMetadata importing) {
            return new String[] {
                HoldfastWebAutoConfiguration.class.getName(), "dev.holdfast.spring.web.IdempotentAutoConfiguration"
            };
        }
    }
}
