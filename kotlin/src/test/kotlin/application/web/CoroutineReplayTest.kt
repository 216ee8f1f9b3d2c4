package application.web

import java.net.URI
import java.net.http.HttpClient
import java.net.http.HttpRequest
import java.net.http.HttpResponse
import java.time.Duration
import org.assertj.core.api.Assertions.assertThat
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.DynamicTest
import org.junit.jupiter.api.DynamicTest.dynamicTest
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.TestFactory
import org.springframework.boot.SpringApplication
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory
import org.springframework.context.ConfigurableApplicationContext

/** The starter's `@Idempotent` on coroutine handlers. It is tested here because this module has a Kotlin compiler. */
@Tag("long")
class CoroutineReplayTest {
    private val http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()
    private lateinit var shop: ConfigurableApplicationContext

    @AfterEach fun stop() = shop.close()

    @TestFactory
    fun webFluxPaysOnceAndReplaysOnlyAfterTheLoginCheck() =
        replays("reactive", SpringApplication(Shop::class.java, NettyReactiveWebServerFactory::class.java))

    @TestFactory
    fun mvcPaysOnceAndReplaysOnlyAfterTheLoginCheck() = replays("servlet", SpringApplication(Shop::class.java))

    private fun replays(stack: String, application: SpringApplication): List<DynamicTest> {
        shop =
            application.run(
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--server.shutdown=immediate",
                "--spring.main.banner-mode=off",
                "--spring.main.web-application-type=$stack",
            )
        return listOf("secured", "immediate", "eager", "deferred", "eager-refreshed", "eager-scoped", "refreshed")
            .flatMap { check -> listOf("value", "entity", "unit", "flow", "suspend-flow").map { "/$check/$it" } }
            // Spring's proxy for @RefreshScope cannot return a Flow from a suspending function.
            .filterNot { it.endsWith("refreshed/suspend-flow") }
            .map { path -> dynamicTest(path) { assertReplays(path) } }
    }

    private fun assertReplays(path: String) {
        events.clear()
        val first = post(path, "customer")
        assertThat(first.statusCode()).describedAs(path).isIn(200, 201)
        // A stream may reach the client before it is stored.
        val retry = await().pollDelay(Duration.ZERO).until({ post(path, "customer") }) { it.statusCode() != 409 }
        assertThat(retry.body()).describedAs(path).isEqualTo(first.body())
        assertThat(retry.statusCode()).describedAs(path).isEqualTo(first.statusCode())
        assertThat(retry.headers().firstValue("Idempotent-Replayed")).describedAs(path).hasValue("true")
        if (!path.startsWith("/refreshed"))
            assertThat(post(path, "stranger").statusCode()).describedAs(path).isEqualTo(403)
        assertThat(events).describedAs(path).containsExactly("paid")
    }

    private fun post(path: String, user: String): HttpResponse<String> {
        val port = shop.environment.getRequiredProperty("local.server.port")
        val request =
            HttpRequest.newBuilder(URI("http://127.0.0.1:$port$path"))
                .headers("Idempotency-Key", "first", "User", user)
                .timeout(Duration.ofMinutes(1))
                .POST(HttpRequest.BodyPublishers.noBody())
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString())
    }
}
