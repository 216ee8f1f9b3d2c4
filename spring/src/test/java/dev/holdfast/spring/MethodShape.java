package dev.holdfast.spring;

import static java.util.stream.Collectors.joining;

import dev.holdfast.rig.ManualCompiler.Source;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The ways to declare a bean's method, as source templates with an interface {@code Api} and a class {@code Bean}. Text in brackets
 * is repeated for each method. {@code @A} stands for its annotations, {@code M} for its name, and {@code R} for its return type.
 */
public enum MethodShape {
    PLAIN("""
            public interface Api { [R M(Call other);] }
            public class Bean implements Api { [@A public R M(Call call) BODY] }"""),
    GENERIC_INTERFACE("""
            public interface Api<I, O> { [O M(I other);] }
            public class Bean implements Api<Call, R> { [@A public R M(Call call) BODY] }"""),
    ANNOTATED_GENERIC_INTERFACE("""
            public interface Api<I, O> { [@A O M(I call);] }
            public class Bean implements Api<Call, R> { [public R M(Call other) { return Call.run(other); }] }"""),
    GENERIC_PARAMETER("""
            public interface Api<I> { [R M(I other);] }
            public class Bean implements Api<Call> { [@A public R M(Call call) BODY] }"""),
    OVERLOADED("""
            public interface Api<I, O> { [O M(I other);] }
            public class Bean implements Api<Call, R> { [@A public R M(Call call) BODY public void M(Integer other) {}] }"""),
    ABSTRACT_BASE("""
            public interface Api<I, O> { [O M(I other);] }
            public abstract class Base<I, O> implements Api<I, O> { [public abstract O M(I other);] }
            public class Bean extends Base<Call, R> { [@A public R M(Call call) BODY] }"""),
    ANNOTATED_ABSTRACT_BASE("""
            public interface Api<I, O> { [O M(I other);] }
            public abstract class Base<I, O> implements Api<I, O> { [@A public abstract O M(I call);] }
            public class Bean extends Base<Call, R> { [public R M(Call call) BODY] }"""),
    RESULT_STAYS_A_TYPE_VARIABLE("""
            public interface Api<I, O> { [O M(I other);] }
            public class Base<I, O> implements Api<I, O> { [@A public O M(I call) BODY] }
            public class Bean extends Base<Call, R> {}"""),
    DEFAULT_METHOD("""
            public interface Api { [@A default R M(Call call) BODY] }
            public class Bean implements Api {}"""),
    DEFAULT_OVER_GENERIC_METHOD("""
            public interface Api<I, O> { [O M(I other);] }
            public interface Base extends Api<Call, R> { [@A default R M(Call call) BODY] }
            public class Bean implements Base {}"""),
    COVARIANT_OVERRIDE("""
            public interface Api { [Object M(Call other);] }
            public class Base implements Api { [public Object M(Call other) { return null; }] }
            public class Bean extends Base { [@A public R M(Call call) BODY] }"""),
    INHERITED_IMPLEMENTATION("""
            public interface Api<I, O> { [O M(I other);] }
            public class Base { [@A public R M(Call call) BODY] }
            public class Bean extends Base implements Api<Call, R> {}"""),
    PACKAGE_PRIVATE_BASE("""
            public interface Api { [R M(Call other);] }
            class Base { [@A public R M(Call call) BODY] }
            public class Bean extends Base implements Api {}"""),
    PACKAGE_PRIVATE_GENERIC_BASE("""
            public interface Api<I, O> { [O M(I other);] }
            class Base<I> implements Api<I, R> { [@A public R M(I call) BODY] }
            public class Bean extends Base<Call> {}"""),
    OVERLOADED_PACKAGE_PRIVATE_GENERIC_BASE("""
            public interface Api { [R M(Call other);] }
            class Base<I> { [@A public R M(I call) BODY public void M(Integer other) {}] }
            public class Bean extends Base<Call> implements Api {}"""),
    INTERFACE_OVER_PUBLIC_BASE("""
            public interface Api { [@A R M(Call call);] }
            public class Base { [public R M(Call other) { return Call.run(other); }] }
            public class Bean extends Base implements Api {}"""),
    INTERFACE_OVER_PACKAGE_PRIVATE_BASE("""
            public interface Api { [@A R M(Call call);] }
            class Base { [public R M(Call other) { return Call.run(other); }] }
            public class Bean extends Base implements Api {}"""),
    INTERFACE_OVER_GENERIC_RESULT("""
            public interface Api { [@A R M(Call call);] }
            public class Base<O> { [public O M(Call other) { return Call.run(other); }] }
            public class Bean extends Base<R> implements Api {}"""),
    INTERFACE_OVER_GENERIC_BASE("""
            public interface Api { [@A R M(Call call);] }
            public class Base<I> { [public R M(I other) { return Call.run(other); }] }
            public class Bean extends Base<Call> implements Api {}""");

    private static final Pattern REPEATED = Pattern.compile("\\[(.*?)]");

    private final String template;

    /** The argument of each generated method: the name for its guard, and its body. */
    public record Call(String name, Supplier<?> body) {

        @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Serves every generated return type.
        public static <T> T run(Object call) {
            return (T) ((Call) call).body().get();
        }
    }

    MethodShape(String template) {
        this.template = template;
    }

    /** Nests the types in a class with the given name. The map has the annotations for each method name. */
    Source source(String name, String returnType, Map<String, String> methods) {
        String types = REPEATED.matcher(template)
                .replaceAll(part -> methods.entrySet().stream()
                        .map(method -> part.group(1)
                                .replace(" M(", " " + method.getKey() + "(")
                                .replace("@A", method.getValue()))
                        .collect(joining("\n")))
                .replace("class ", "static class ")
                .replace("BODY", "{ return Call.run(call); }")
                .replaceAll("\\bR\\b", returnType);
        return new Source(name, """
                import dev.holdfast.spring.*;
                import dev.holdfast.spring.MethodShape.Call;
                import org.springframework.transaction.annotation.Transactional;
                public class %s { %s }""".formatted(name, types));
    }
}
