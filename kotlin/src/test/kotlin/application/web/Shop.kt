package application.web

import dev.holdfast.Holdfast
import dev.holdfast.spring.Idempotent
import java.util.concurrent.CopyOnWriteArrayList
import kotlin.coroutines.EmptyCoroutineContext
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.catch
import kotlinx.coroutines.flow.emitAll
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.flow.flowOf
import kotlinx.coroutines.reactor.awaitSingle
import kotlinx.coroutines.withContext
import org.aspectj.lang.ProceedingJoinPoint
import org.aspectj.lang.annotation.Around
import org.aspectj.lang.annotation.Aspect
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.cloud.context.config.annotation.RefreshScope
import org.springframework.context.annotation.Bean
import org.springframework.context.annotation.Import
import org.springframework.context.annotation.Scope
import org.springframework.context.annotation.ScopedProxyMode
import org.springframework.http.HttpStatus
import org.springframework.http.ResponseEntity
import org.springframework.security.access.AccessDeniedException
import org.springframework.security.access.prepost.PreAuthorize
import org.springframework.security.config.annotation.method.configuration.EnableReactiveMethodSecurity
import org.springframework.web.bind.annotation.ExceptionHandler
import org.springframework.web.bind.annotation.PostMapping
import org.springframework.web.bind.annotation.RequestHeader
import org.springframework.web.bind.annotation.RequestMapping
import org.springframework.web.bind.annotation.RestController
import org.springframework.web.bind.annotation.RestControllerAdvice
import reactor.core.publisher.Flux
import reactor.core.publisher.Mono
import reactor.core.scheduler.Schedulers

/** The payments, and the failures that advice has seen. */
val events = CopyOnWriteArrayList<String>()

/** The same coroutine handlers behind each kind of login check. */
@EnableAutoConfiguration
@EnableReactiveMethodSecurity
@Import(
    Login::class,
    Errors::class,
    Secured::class,
    Immediate::class,
    Eager::class,
    Deferred::class,
    EagerRefreshed::class,
    EagerScoped::class,
    Refreshed::class,
)
open class Shop {
    @Bean open fun holdfast(): Holdfast = Holdfast.inMemory()
}

/** Spring's proxy for `@RefreshScope` races with a coroutine that resumes on another thread. */
private fun maySuspend(controller: Any) = !controller.javaClass.isAnnotationPresent(RefreshScope::class.java)

data class Receipt(val user: String, val number: Int)

open class Payments {
    @PostMapping("/value")
    @Idempotent
    open suspend fun value(@RequestHeader("User") user: String): Receipt =
        withContext(if (maySuspend(this)) Dispatchers.Default else EmptyCoroutineContext) {
            events += "paid"
            Receipt(user, events.size)
        }

    @PostMapping("/entity")
    @Idempotent
    open suspend fun entity(@RequestHeader("User") user: String): ResponseEntity<Receipt> =
        ResponseEntity.status(HttpStatus.CREATED).body(value(user))

    @PostMapping("/unit")
    @Idempotent
    open suspend fun unit(@RequestHeader("User") user: String) {
        value(user)
    }

    @PostMapping("/flow")
    @Idempotent
    open fun stream(@RequestHeader("User") user: String): Flow<Receipt> = flow { emit(value(user)) }

    @PostMapping("/suspend-flow")
    @Idempotent
    open suspend fun streamLater(@RequestHeader("User") user: String): Flow<Receipt> = flowOf(value(user))
}

@RestController
@RequestMapping("/secured")
@PreAuthorize("#user == 'customer'")
open class Secured : Payments() {
    // Spring Security ignores the annotation of a class for inherited methods.
    override suspend fun value(user: String) = super.value(user)

    override suspend fun entity(user: String) = super.entity(user)

    override suspend fun unit(user: String) = super.unit(user)

    override fun stream(user: String) = super.stream(user)

    override suspend fun streamLater(user: String) = super.streamLater(user)
}

@RestController @RequestMapping("/immediate") open class Immediate : Payments()

@RestController @RequestMapping("/eager") open class Eager : Payments()

@RestController @RequestMapping("/deferred") open class Deferred : Payments()

@RestController @RequestMapping("/eager-refreshed") @RefreshScope open class EagerRefreshed : Eager()

@RestController
@RequestMapping("/eager-scoped")
@Scope("prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
open class EagerScoped : Eager()

@RestController @RequestMapping("/refreshed") @RefreshScope open class Refreshed : Payments()

@RestControllerAdvice
class Errors {
    @ExceptionHandler(AccessDeniedException::class)
    fun denied(): ResponseEntity<String> = ResponseEntity.status(HttpStatus.FORBIDDEN).build()
}

@Aspect
class Login {
    @Around("execution(* application.web.Payments.*(..)) && bean(*Immediate*)")
    fun immediate(call: ProceedingJoinPoint): Any {
        check(call)
        return call.proceed()
    }

    /** Proceeds at once, but subscribes to the result only after its check. */
    @Around("execution(* application.web.Payments.*(..)) && bean(*Eager*)")
    fun eager(call: ProceedingJoinPoint): Any {
        val result = call.proceed()
        return afterCheck(call) { result }
    }

    @Around("execution(* application.web.Payments.*(..)) && bean(*Deferred*)")
    fun deferred(call: ProceedingJoinPoint): Any = afterCheck(call) { call.proceed() }

    private fun check(call: ProceedingJoinPoint) {
        if (call.args[0] != "customer") throw AccessDeniedException("unknown user")
    }

    private fun afterCheck(call: ProceedingJoinPoint, result: () -> Any): Any {
        val login =
            Mono.fromCallable { check(call) }
                .subscribeOn(if (maySuspend(call.target)) Schedulers.parallel() else Schedulers.immediate())
        return when (call.signature.name) {
            "stream" ->
                flow {
                    login.awaitSingle()
                    emitAll((result() as Flow<*>).catch { events += "failed" })
                }
            "streamLater" -> login.flatMapMany { (result() as Flux<*>).doOnError { events += "failed" } }
            else -> login.flatMap { (result() as Mono<*>).doOnError { events += "failed" } }
        }
    }
}
