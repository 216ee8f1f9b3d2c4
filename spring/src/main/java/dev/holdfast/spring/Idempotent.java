package dev.holdfast.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lets a web client retry a request safely: a controller method runs once for each {@code Idempotency-Key}, in all instances
 * together, and a retry gets the first response. For Spring MVC and WebFlux, with Spring Boot.
 *
 * <pre>{@code
 * @PostMapping("/payments")
 * @Idempotent
 * public Receipt pay(@RequestBody Payment payment) { ... }
 * }</pre>
 *
 * <table>
 *   <caption>What the client gets</caption>
 *   <tr><td>the first response, with {@code Idempotent-Replayed: true}</td><td>if the method has returned</td></tr>
 *   <tr><td>409</td><td>while the first request is being processed, or if its response could not be stored</td></tr>
 *   <tr><td>422</td><td>if the key was used with another query or body</td></tr>
 *   <tr><td>400</td><td>without a key, if one is {@linkplain #required() required}</td></tr>
 *   <tr><td>503</td><td>if Redis is unavailable</td></tr>
 * </table>
 *
 * <p>A key is free again only if the method never began, or threw without a transaction having committed. A failed future or
 * {@code Mono} counts as thrown, and a commit with an unknown outcome as made. So the work must be undone when it throws, as by a
 * rollback. Whatever the method returns is stored, with any status. A client that disconnects stops nothing.
 *
 * <p>A {@link Locked} or {@link Permits} {@code Mono} that the handler cancels, as with {@code timeout()}, goes on running. It counts as
 * a commit, unless its method is {@code @Transactional(readOnly = true)}.
 *
 * <p>A replay is sent after interceptors, Spring Security and the application's before and around advice have admitted the
 * caller. Each application, HTTP method, path, principal and {@linkplain #scope() scope} has keys of its own.
 *
 * <p>A retry runs the method again if the claim expires before the response is stored: when the instance crashes or stops, or when
 * a pause or an outage of Redis outlasts the claim (at most {@code holdfast.lease}, by default 30 s). So it does if Redis loses the key.
 * If that does harm, the resource has to recognise the retry: see {@link dev.holdfast.lock.fence.JdbcOnceGate}.
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface Idempotent {

    /** {@return whether a request without a key is refused} With false it is carried out each time it comes. */
    boolean required() default true;

    /** {@return for how long the answer is kept} Such as {@code 24h}; may contain placeholders. */
    String keptFor() default "24h";

    /**
     * {@return whose keys these are, besides the principal's, such as a tenant's} A template whose expressions can use the
     * request's headers and attributes, and beans: <code>#{#headers['X-Tenant']}</code>, <code>#{#attributes['tenant']}</code>,
     * <code>#{&#64;tenants.current()}</code>. A request for which an expression is null or blank gets 400.
     */
    String scope() default "";
}
