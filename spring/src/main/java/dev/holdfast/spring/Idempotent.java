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
 *
 * <p>Put this annotation on the declaration that has the request mapping, or on an override of it. The application's name in the keys is
 * {@code holdfast.application}, or else {@code spring.application.name}, or else the application's base package.
 *
 * <h2>Rarer outcomes of a retry</h2>
 *
 * <ul>
 *   <li>If the first commit was rejected for a constraint, a conflict or a lost lock, a retry runs the method.
 *   <li>If the commit failed in any other way, or a callback threw after it, a retry gets the same error response, without
 *       {@code Retry-After}.
 *   <li>If the method returned, but its response could not be written, a retry gets the error's status.
 *   <li>If the response was above about 750 kB, or MVC's async timeout expired first, a retry gets 409.
 *   <li>After the method has failed, an aspect may commit its own transaction, such as an audit record. The key stays free. But if that
 *       aspect then returns a fallback with a status below 400, Holdfast stores the fallback's response.
 *   <li>A cancelled {@code Mono} that has only {@link RateLimited} stops at once, and counts as no commit.
 *   <li>Holdfast does not see the reactive commits of a frozen proxy ({@code setFrozen(true)}), or of a proxy that is wrapped in a second
 *       proxy. Nor does it see the blocking commits of a transaction manager that is a lazy bean of a parent context. After such a write,
 *       return an error response instead of throwing. Otherwise the client's retry repeats the write.
 *   <li>With {@link Locked} and {@link OnBusy#THROW}, a busy lock causes 409, but without {@code Retry-After}. If the request has
 *       written nothing yet, nothing is stored, and the client can retry with the same key.
 * </ul>
 *
 * <h2>What runs on a replay</h2>
 *
 * <ul>
 *   <li>These run, with their side effects: filters, interceptors, argument resolution (except in a controller whose class is
 *       {@code final}), Spring Security's checks before the method, your {@code @Before} advice, and your {@code @Around} advice up to
 *       {@code proceed()}.
 *   <li>These run, to clean up: {@code finally} blocks around {@code proceed()}, and the {@code @After} advice of an aspect whose before
 *       or around advice ran. If the cleanup throws, the response is still replayed, and a warning is logged once.
 *   <li>These are skipped: the method, {@code @PostAuthorize}, {@code @AfterReturning}, {@code @AfterThrowing}, an aspect with only
 *       {@code @After} advice, and the other advice of Spring, Resilience4j, Alibaba Sentinel, Micrometer and Holdfast.
 * </ul>
 *
 * <p>To stop before the method, {@code proceed()} throws an {@code Error}. For a handler that returns a {@code Mono}, a {@code Flux} or a
 * Kotlin {@code Flow}, and for a {@code suspend} handler, {@code proceed()} returns normally. Its result is cancelled once your advice
 * subscribes to it.
 *
 * <h2>Limitations</h2>
 *
 * <p>A key has 1 to 255 ASCII characters. Do not use spaces in it. A retry must send the same JSON body byte for byte, so a body with
 * other spacing gets 422.
 *
 * <p>The body may have up to 10 MiB. Multipart uploads are subject only to Spring's limits, unless the upload is the
 * {@code @RequestBody}, as with {@code Flux<PartEvent>}.
 *
 * <p>In Spring MVC, an asynchronous request whose client has disconnected occupies a thread until its result arrives or the async timeout
 * expires.
 *
 * <p>If the application has an {@code @Idempotent} handler, Holdfast wraps the declared {@code Mono} and {@code Flux} results of every
 * bean that has a {@code @Transactional} method. Then {@code block()} on an event loop fails even for {@code Mono.just}, and so does a
 * cast to {@code ConnectableFlux}. To avoid that, move the method to a bean without transactions, unless it writes.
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
