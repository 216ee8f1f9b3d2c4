package dev.holdfast.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Limits the rate at which calls begin, in all instances of the application together. A call above the limit throws a
 * {@link RateLimitedException}; a web client gets the status 429, with {@code Retry-After}, or 503 if Redis is unavailable.
 *
 * <pre>{@code
 * @RateLimited(value = "search:#{#user}", limit = 100, per = "1m")
 * public List<Hit> search(String user, String text) { ... }
 * }</pre>
 *
 * <p>This is a token bucket, not a quota: any period admits up to {@link #burst()} plus {@link #limit()} calls. So the example
 * admits up to 200 calls in the first minute, and 100 a minute under sustained load. To stay within a hard quota, choose a limit and
 * a burst that add up to it, such as {@code limit = 90, burst = 10}.
 *
 * <p>A deployment may change the limit. Permits in use then stay in use, up to the new burst: see {@link
 * dev.holdfast.counter.rate.RateLimiter}.
 *
 * <p>The limit comes before the locks, permits and cache of the same method. Each attempt of a retry takes a permit, so a retry can end
 * with {@link RateLimitedException}. To count calls instead, retry in another bean that this method calls. Only Resilience4j's retries of
 * a {@code Mono} or {@code Flux} take no permit, so put that {@code @Retry} on the caller.
 *
 * <p><b>The web response.</b> A streamed response that has already begun is aborted instead of getting the status 429 or 503. A catch-all
 * exception handler sees a {@link RateLimitedException} only in these cases:
 *
 * <ul>
 *   <li>The handler is the controller's own, and the exception is wrapped, as by {@code join()}.
 *   <li>In WebFlux, the controller was registered after startup.
 *   <li>In WebFlux, a warning at startup says that a catch-all handler may intercept the 429.
 * </ul>
 *
 * <p><b>Kotlin.</b> The method may be a {@code suspend} function, if the application has {@code kotlinx-coroutines-reactor} and
 * {@code kotlin-reflect}. In WebFlux, the admission never blocks.
 *
 * <p>In Spring MVC, a {@code suspend} handler is admitted on the request's thread, so it starts with the request's user and MDC. The same
 * holds for another {@code suspend} function without {@link #waitFor()} that is called on that thread. The admission blocks the thread, and
 * {@code withTimeout} does not end it. So each request that waits occupies one of the server's threads. Parallel calls on that thread are
 * admitted one after another. While Redis hangs, a {@code withTimeout} of 1 s around them can take 10 s, even with {@link #failOpen()}.
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface RateLimited {

    /**
     * {@return the name of the bucket} Expressions as for {@link Locked#value()}; their values may be any text. Methods with the same
     * name share the bucket and need the same limit, or the looser limit refills the stricter one. Startup warns if different limits
     * have identical name templates.
     */
    String value();

    /** {@return how many permits are refilled in each {@link #per() period}, from 1 to 1 000 000 000} */
    int limit() default 0;

    /** {@return the limit as text, for a placeholder such as {@code ${search.limit}}} In place of {@link #limit()}. */
    String limitString() default "";

    /** {@return the period} Such as {@code 1s} or {@code 1m}; may contain placeholders. A bare number is in milliseconds. */
    String per() default "1s";

    /** {@return how many calls may begin at once after a pause} By default as many as in a whole period. */
    int burst() default 0;

    /** {@return for how long a call above the limit waits for its turn} Such as {@code 500ms}. By default it does not. */
    String waitFor() default "";

    /**
     * {@return whether the method runs without a limit while Redis is unavailable} That is, when the limiter throws {@link
     * dev.holdfast.lock.BackendUnavailableException} or {@link dev.holdfast.lock.OutcomeUnknownException}, also for a wrong password or
     * a full server. A warning is logged once a minute. Exceptions of the method and of its other annotations are still thrown.
     *
     * <p>In the first 10 s of an outage a call retries first, for up to 10 s or {@link #waitFor()}; later calls make one attempt. If
     * {@code holdfast.patience} is set, every call retries for that long. Do not use this for logins or other limits that stop abuse.
     */
    boolean failOpen() default false;
}
