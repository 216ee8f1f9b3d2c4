package dev.holdfast.kotlin

import dev.holdfast.Holdfast
import dev.holdfast.counter.Codec
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.delay
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.junit.jupiter.api.assertThrows

@Timeout(30)
class IdempotencyTest {
    private val holdfast = Holdfast.inMemory()
    private val guard = holdfast.idempotency(Codec.text())

    @AfterEach fun close() = holdfast.close()

    @Test
    fun `work runs once, and its result is returned again`() =
        runBlocking<Unit> {
            var runs = 0
            repeat(3) {
                val result =
                    guard.onceSuspending("payment") {
                        delay(1)
                        "run ${++runs}"
                    }
                assertThat(result).isEqualTo("run 1")
            }
        }

    @Test
    fun `work that failed is run by the next caller`() =
        runBlocking<Unit> {
            val failure = assertThrows<IllegalStateException> { guard.onceSuspending("payment") { error("no") } }
            assertThat(failure).hasMessage("no")
            assertThat(guard.onceSuspending("payment") { "second" }).isEqualTo("second")
        }

    @Test
    fun `work of a caller that is cancelled is run by the next one`() =
        runBlocking<Unit> {
            val begun = CompletableDeferred<Unit>()
            val caller = launch {
                guard.onceSuspending("payment") {
                    begun.complete(Unit)
                    awaitCancellation()
                }
            }
            begun.await()
            caller.cancelAndJoin()
            assertThat(guard.onceSuspending("payment") { "second" }).isEqualTo("second")
        }

    @Test
    fun `work that returns after its caller was cancelled is not run again`() =
        runBlocking<Unit> {
            val begun = CompletableDeferred<Unit>()
            val charged = CompletableDeferred<String>()
            val caller = launch {
                guard.onceSuspending("payment") {
                    begun.complete(Unit)
                    withContext(NonCancellable) { withContext(Dispatchers.IO) { charged.await() } }
                }
            }
            begun.await()
            caller.cancel()
            charged.complete("first")
            caller.join()
            assertThat(guard.onceSuspending("payment") { "second" }).isEqualTo("first")
        }

    @Test
    fun `a caller that is cancelled before its claim leaves the key free`() =
        runBlocking<Unit> {
            val caller = launch(start = CoroutineStart.UNDISPATCHED) { guard.onceSuspending("payment") { "first" } }
            caller.cancelAndJoin()
            assertThat(guard.onceSuspending("payment") { "second" }).isEqualTo("second")
        }
}
