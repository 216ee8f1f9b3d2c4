package dev.holdfast.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Limits how many calls begin in a time, in all instances of the application together. A call above the limit throws a
 * {@link RateLimitedException}; a web client gets the status 429, with {@code Retry-After}, or 503 if Redis is unavailable.
 *
 * <pre>{@code
 * @RateLimited(value = "search:#{#user}", limit = 100, per = "1m")
 * public List<Hit> search(String user, String text) { ... }
 * }</pre>
 *
 * <p>The limit comes before the locks and permits of the same method.
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface RateLimited {

    /** {@return the name that all methods with the same limit share} Expressions as for {@link Locked#value()}; their values may be any text. */
    String value();

    /** {@return how many calls may begin in each {@link #per() period}, from 1 to 1 000 000 000} */
    int limit() default 0;

    /** {@return the limit as text, for a placeholder such as {@code ${search.limit}}} In place of {@link #limit()}. */
    String limitString() default "";

    /** {@return the period} Such as {@code 1s} or {@code 1m}; may contain placeholders. */
    String per() default "1s";

    /** {@return how many calls may begin at once after a pause} By default as many as in a whole period. */
    int burst() default 0;

    /** {@return for how long a call above the limit waits for its turn} Such as {@code 500ms}. By default it does not. */
    String waitFor() default "";
}
