package application.web

import dev.holdfast.Holdfast
import dev.holdfast.spring.Idempotent
import dev.holdfast.spring.RateLimited
import java.net.URI
import java.net.http.HttpClient
import java.net.http.HttpRequest
import java.net.http.HttpResponse
import java.util.concurrent.atomic.AtomicInteger
import kotlinx.coroutines.delay
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.springframework.boot.SpringApplication
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.context.annotation.Bean
import org.springframework.context.annotation.Import
import org.springframework.transaction.TransactionDefinition
import org.springframework.transaction.support.AbstractPlatformTransactionManager
import org.springframework.transaction.support.DefaultTransactionStatus
import org.springframework.transaction.support.TransactionTemplate
import org.springframework.web.bind.annotation.PostMapping
import org.springframework.web.bind.annotation.RestController

/** In Spring MVC, `@Idempotent` sees only the commits on the request's thread, so `@RateLimited` must not leave it. */
@Tag("long")
@Timeout(120)
class RateLimitedPaymentTest {
    @EnableAutoConfiguration
    @Import(Charges::class, Gateway::class, Api::class)
    open class Application {
        @Bean open fun holdfast(): Holdfast = Holdfast.inMemory()
    }

    class Charges : AbstractPlatformTransactionManager() {
        val committed = AtomicInteger()

        override fun doGetTransaction() = Any()

        override fun doBegin(transaction: Any, definition: TransactionDefinition) = Unit

        override fun doCommit(status: DefaultTransactionStatus) {
            committed.incrementAndGet()
        }

        override fun doRollback(status: DefaultTransactionStatus) = Unit
    }

    open class Gateway(private val charges: Charges) {
        @RateLimited("pay", limit = 100)
        open suspend fun pay(): String {
            TransactionTemplate(charges).executeWithoutResult {}
            delay(1)
            error("the mail server is down")
        }
    }

    @RestController
    open class Api(private val gateway: Gateway) {
        @PostMapping("/pay") @Idempotent open suspend fun pay(): String = gateway.pay()
    }

    @Test
    fun `a service that fails after its commit is charged once`() {
        val http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()
        SpringApplication.run(
                Application::class.java,
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--server.shutdown=immediate",
                "--spring.main.banner-mode=off",
                "--spring.main.web-application-type=servlet",
            )
            .use { shop ->
                val port = shop.environment.getRequiredProperty("local.server.port")
                repeat(10) { order ->
                    val request =
                        HttpRequest.newBuilder(URI("http://127.0.0.1:$port/pay"))
                            .header("Idempotency-Key", "order-$order")
                            .POST(HttpRequest.BodyPublishers.noBody())
                            .build()
                    repeat(2) {
                        assertThat(http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
                            .isIn(409, 500)
                    }
                }
                assertThat(shop.getBean(Charges::class.java).committed).hasValue(10)
            }
    }
}
