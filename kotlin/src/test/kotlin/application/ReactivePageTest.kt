package application

import java.io.File
import kotlinx.coroutines.CancellationException
import kotlinx.coroutines.reactor.awaitSingleOrNull
import kotlinx.coroutines.reactor.mono
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.junit.jupiter.api.assertThrows
import reactor.core.publisher.Mono

/** The Kotlin advice of docs/spring/idempotent.md tells a replay from a failure. */
@Timeout(60)
class ReactivePageTest {

    private fun cancelOnFailure(result: Mono<*>, cancelOrder: () -> Unit): Mono<Any> = mono {
        try {
            result.awaitSingleOrNull()
        } catch (e: CancellationException) {
            throw e // a replay, or a client that has disconnected: the order has not failed
        } catch (e: Exception) {
            cancelOrder()
            throw e
        }
    }

    @Test
    fun `the page shows this code`() {
        fun code(text: String) = text.replace(Regex("(?m)//.*|^import .*|\\s"), "")
        val source = code(File("src/test/kotlin/application/ReactivePageTest.kt").readText())
        val blocks = Regex("(?ms)^```kotlin\n(.*?)^```").findAll(File("../docs/spring/idempotent.md").readText())

        assertThat(blocks.map { code(it.groupValues[1]) }.toList()).hasSize(1).allMatch { it in source }
    }

    @Test
    fun `advice cancels the order after a failure, and not after a cancellation`() {
        var cancelled = 0

        runCatching { cancelOnFailure(Mono.error<Any>(CancellationException("a replay"))) { cancelled++ }.block() }
        assertThat(cancelled).isZero()

        assertThrows<IllegalStateException> {
            cancelOnFailure(Mono.error<Any>(IllegalStateException("declined"))) { cancelled++ }.block()
        }
        assertThat(cancelled).isEqualTo(1)
    }
}
