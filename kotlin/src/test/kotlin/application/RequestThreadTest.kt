package application

import dev.holdfast.Holdfast
import dev.holdfast.spring.HoldfastMethods
import dev.holdfast.spring.RateLimited
import dev.holdfast.spring.RateLimitedException
import java.lang.reflect.Proxy
import java.util.function.Supplier
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.springframework.context.annotation.AnnotationConfigApplicationContext
import org.springframework.stereotype.Controller
import org.springframework.web.bind.annotation.PostMapping
import org.springframework.web.context.request.RequestAttributes
import org.springframework.web.context.request.RequestContextHolder
import org.springframework.web.service.annotation.PostExchange
import reactor.core.publisher.Mono
import reactor.core.scheduler.Schedulers

/** On which thread a `@RateLimited` suspending function starts when it is called as Spring MVC calls a handler. */
@Timeout(60)
class RequestThreadTest {
    private val context =
        AnnotationConfigApplicationContext().apply {
            registerBean("holdfast", Holdfast::class.java, Supplier { Holdfast.inMemory() })
            register(HoldfastMethods::class.java, Api::class.java)
            refresh()
        }
    private val api = context.getBean(Api::class.java)

    @Controller
    open class Api {
        @PostExchange("/exchange")
        @RateLimited("exchange", limit = 5, burst = 1, waitFor = "1m")
        open suspend fun exchange(): Thread = Thread.currentThread()

        @RateLimited("once", limit = 1, per = "1d") open suspend fun once(): Thread = Thread.currentThread()

        @PostMapping("/soon")
        @RateLimited("soon", limit = 5, burst = 1, waitFor = "1m")
        open suspend fun soon(): Thread = Thread.currentThread()

        @PostMapping("/tomorrow")
        @RateLimited("handler", limit = 1, per = "1d", waitFor = "2d")
        open suspend fun handlerThatWaitsADay(): Thread = Thread.currentThread()

        @RateLimited("service", limit = 1, per = "1d", waitFor = "2d")
        open suspend fun serviceThatWaitsADay(): Thread = Thread.currentThread()
    }

    @AfterEach fun stop() = context.close()

    private fun <T> inRequest(work: () -> T): T {
        val type = RequestAttributes::class.java
        RequestContextHolder.setRequestAttributes(
            type.cast(Proxy.newProxyInstance(type.classLoader, arrayOf(type)) { _, _, _ -> null })
        )
        try {
            return work()
        } finally {
            RequestContextHolder.resetRequestAttributes()
        }
    }

    private fun handle(handler: suspend () -> Thread): Thread = inRequest {
        runBlocking(Dispatchers.Unconfined) { handler() }
    }

    /** Returns only if the call suspends instead of blocking its thread for a day. */
    private fun isWaiting(call: suspend () -> Thread): Boolean = inRequest {
        val job = CoroutineScope(Dispatchers.Unconfined).launch { call() }
        job.isActive.also { job.cancel() }
    }

    @Test
    fun `a function starts on the thread of the request, and is still limited`() {
        assertThat(handle { api.once() }).isSameAs(Thread.currentThread())
        assertThatThrownBy { handle { api.once() } }.isInstanceOf(RateLimitedException::class.java)
    }

    @Test
    fun `a handler keeps that thread through a wait`() {
        repeat(2) { assertThat(handle { api.soon() }).isSameAs(Thread.currentThread()) }
        repeat(2) { assertThat(handle { api.exchange() }).isSameAs(Thread.currentThread()) }
    }

    @Test
    fun `another function waits without blocking the request`() {
        handle { api.serviceThatWaitsADay() }
        assertThat(isWaiting { api.serviceThatWaitsADay() }).isTrue()
    }

    @Test
    fun `a handler never blocks an event loop`() {
        handle { api.handlerThatWaitsADay() }
        val onEventLoop = Mono.fromCallable { isWaiting { api.handlerThatWaitsADay() } }
        assertThat(onEventLoop.subscribeOn(Schedulers.parallel()).block() == true).isTrue()
    }
}
