/**
 * Locks, limits and single runs by annotations, for Spring.
 *
 * <p>{@link dev.holdfast.spring.Locked}, {@link dev.holdfast.spring.Permits}, {@link dev.holdfast.spring.RateLimited} and
 * {@link dev.holdfast.spring.RunOnce} stand on methods of beans, {@link dev.holdfast.spring.Idempotent} on those of web
 * controllers. {@link dev.holdfast.spring.LockTemplate} does the same for a block of code, and tells
 * whether the current thread holds a lock. {@link dev.holdfast.spring.ReactiveLockTemplate} locks a {@code Mono} or
 * {@code Flux}. Spring Boot sets all of them up; other applications import {@link
 * dev.holdfast.spring.HoldfastMethods} and declare a {@link dev.holdfast.Holdfast} bean.
 *
 * <h2>Where the annotations work</h2>
 *
 * <ul>
 *   <li>Interfaces can be annotated: HTTP interface clients, Feign clients, MyBatis mappers and Spring Data repositories.
 *   <li>For a repository fragment, annotate the implementation. An annotation on the fragment's interface acts twice, so
 *       {@code @RateLimited} counts each call twice, and a reactive or {@code @Async} job <b>skips every run</b>. But if the fragment is
 *       {@code @Transactional}, put {@code @Locked} on its interface, because the repository begins the transaction.
 *   <li>An interface's annotation also acts twice if one bean calls another bean that implements the same interface. With a decorator,
 *       move the annotation from the interface to one class that every call passes through. With Feign, replace the fallback bean with a
 *       {@code FallbackFactory} that creates the fallback with {@code new}.
 *   <li>If two interfaces annotate the same method with different names, <b>only one annotation acts</b>, without a warning. For locks,
 *       annotate the implementation, and list both names in {@link dev.holdfast.spring.Locked#all()}.
 *   <li>Inherited and generic methods are guarded too. But if the return type is a type variable that the bean's class does not bind, a
 *       returned {@code Mono} or {@code Flux} runs after the release, with a warning.
 *   <li>An annotation on a generic interface can miss a method that the bean inherits from an unrelated generic class. That happens if
 *       the method is overloaded, and its parameter has a bounded type such as {@code T extends Number}. A call through the class is then
 *       <b>silently unguarded</b>. Override the method in the bean's class, and call {@code super}.
 *   <li>In Kotlin, a call through a generic supertype is <b>silently unguarded</b> if a parameter is a value class, or if the bean is
 *       generated from an interface, like an HTTP client. Call such a method through the type that has the annotation.
 *   <li>Your own composed annotations work too. Pass the name on with {@code @AliasFor(annotation = Locked.class, attribute = "value")}.
 *   <li>Startup fails if the method is private, static or final, or returns a plain {@code Future}, {@code Callable},
 *       {@code DeferredResult}, {@code SseEmitter} or {@code StreamingResponseBody}. Holdfast cannot tell when the work of such a result
 *       ends.
 * </ul>
 *
 * <h2>Tracing of Redis commands</h2>
 *
 * <p>With Boot's tracing, Holdfast's own Redis commands have no spans, and Lettuce's meters do not count them. If you declare your own
 * {@code Holdfast} bean over a traced {@code RedisClient}, it keeps that client's tracing.
 *
 * <h2>A method that outlives the shutdown</h2>
 *
 * <p>A guarded method keeps its lock until it returns, and a warning names the method. Only a blocking method can then take further locks
 * or permits. In a reactive method, such a call fails with {@code IllegalStateException}. If the process exits first, or Spring closes
 * the {@code RedissonClient} that the starter uses, the lock is freed when its lease expires.
 */
@NullMarked
package dev.holdfast.spring;

import org.jspecify.annotations.NullMarked;
