package dev.holdfast.kotlin

import dev.holdfast.Holdfast
import dev.holdfast.lock.DistributedLock
import dev.holdfast.lock.LeaseLostException
import dev.holdfast.lock.LockLease
import dev.holdfast.lock.spi.Kind
import java.util.concurrent.CompletionStage
import java.util.concurrent.CountDownLatch
import java.util.concurrent.atomic.AtomicInteger
import kotlin.time.Duration
import kotlin.time.Duration.Companion.milliseconds
import kotlin.time.Duration.Companion.minutes
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import kotlinx.coroutines.yield
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.junit.jupiter.api.assertThrows

@Timeout(30)
class HoldsTest {
    private val holdfast = Holdfast.inMemory()
    private val lock = holdfast.lock("a")

    @AfterEach fun close() = holdfast.close()

    private fun isFree() = lock.tryAcquire().map { it.release() }.isPresent

    /** The coroutine that runs this has the only thread: whatever it launches runs when it yields. */
    private suspend fun untilItWaits() {
        while (holdfast.inspector().inspect(Kind.LOCK, "a").waiters().isEmpty()) yield()
    }

    @Test
    fun `coroutines that suspend in their block lose no update`() {
        var count = 0
        runBlocking(Dispatchers.Default) {
            repeat(200) {
                launch {
                    lock.withLock {
                        val seen = count
                        yield()
                        count = seen + 1
                    }
                }
            }
        }
        assertThat(count).isEqualTo(200)
    }

    @Test
    fun `an infinite wait lasts until the holder releases`() =
        runBlocking<Unit> {
            val holder = lock.acquire()
            val waiter = async { lock.tryWithLock(Duration.INFINITE) { "entered" } }
            while (waiter.isActive && holdfast.inspector().inspect(Kind.LOCK, "a").waiters().isEmpty()) yield()
            holder.release()
            assertThat(waiter.await()).isEqualTo("entered")
            assertThat(holdfast.all("a", "b").tryWithLock(Duration.INFINITE) { "all" }).isEqualTo("all")
            assertThat(holdfast.semaphore("s", 2).tryWithPermit(2, Duration.INFINITE) { "permits" })
                .isEqualTo("permits")
        }

    @Test
    fun `a cancelled waiter leaves the queue`() =
        runBlocking<Unit> {
            val holder = lock.acquire()
            val waiter = launch { lock.withLock { error("entered") } }
            untilItWaits()
            waiter.cancelAndJoin()
            holder.close()
            assertThat(isFree()).isTrue()
        }

    @Test
    fun `a lease that arrives at the moment of the cancellation is released`() =
        runBlocking<Unit> {
            lateinit var grant: CompletionStage<LockLease>
            val seen =
                object : DistributedLock by lock {
                    override fun acquireAsync() = lock.acquireAsync().also { grant = it }
                }
            val holder = lock.acquire()
            val waiter = launch { seen.withLock { error("entered") } }
            untilItWaits()
            holder.close()
            grant.toCompletableFuture().join()
            waiter.cancelAndJoin()
            assertThat(isFree()).isTrue()
        }

    @Test
    fun `a cancelled holder has released when its cancellation is over`() =
        runBlocking<Unit> {
            val entered = CompletableDeferred<Unit>()
            val holder = launch {
                lock.withLock {
                    entered.complete(Unit)
                    awaitCancellation()
                }
            }
            entered.await()
            assertThat(isFree()).isFalse()
            holder.cancelAndJoin()
            assertThat(isFree()).isTrue()
        }

    @Test
    fun `a cancelled holder keeps the lock until its blocking work has ended`() =
        runBlocking<Unit> {
            val entered = CompletableDeferred<Unit>()
            val finish = CountDownLatch(1)
            val holder = launch {
                lock.withLock {
                    withContext(Dispatchers.IO) {
                        entered.complete(Unit)
                        finish.await()
                    }
                }
            }
            entered.await()
            holder.cancel()
            yield()
            val freeDuringWork = isFree()
            finish.countDown()
            holder.join()
            assertThat(freeDuringWork).isFalse()
            assertThat(isFree()).isTrue()
        }

    @Test
    fun `a lost lease cancels the block and is reported`() =
        runBlocking<Unit> {
            val lost =
                assertThrows<LeaseLostException> {
                    lock.withLock {
                        holdfast.inspector().forceRelease(Kind.LOCK, "a", "test")
                        awaitCancellation()
                    }
                }
            assertThat(lost).hasMessageContaining("'a'").hasMessageContaining("REVOKED")
            assertThat(isFree()).isTrue()
        }

    @Test
    fun `a block that does not notice the loss is not reported as protected`() =
        runBlocking<Unit> {
            assertThrows<LeaseLostException> {
                lock.withLock { holdfast.inspector().forceRelease(Kind.LOCK, "a", "test") }
            }
        }

    @Test
    fun `a failure of the block releases the lock`() =
        runBlocking<Unit> {
            val failure = assertThrows<IllegalStateException> { lock.withLock { error("no") } }
            assertThat(failure).hasMessage("no")
            assertThat(isFree()).isTrue()
        }

    @Test
    fun `a try for a busy lock does not run the block`() =
        runBlocking<Unit> {
            lock.withLock {
                assertThat(lock.tryWithLock { "entered" }).isNull()
                assertThat(lock.tryWithLock(wait = 10.milliseconds) { "entered" }).isNull()
            }
            assertThat(lock.tryWithLock(wait = 1.minutes) { "entered" }).isEqualTo("entered")
            assertThat(isFree()).isTrue()
        }

    @Test
    fun `a semaphore admits no more than its size`() {
        val semaphore = holdfast.semaphore("s", 4)
        val inside = AtomicInteger()
        val most = AtomicInteger()
        runBlocking(Dispatchers.Default) {
            repeat(100) {
                launch {
                    semaphore.withPermit(2) {
                        most.accumulateAndGet(inside.incrementAndGet(), Math::max)
                        yield()
                        inside.decrementAndGet()
                    }
                }
            }
        }
        assertThat(most.get()).isBetween(1, 2)
        assertThat(semaphore.availablePermits()).isEqualTo(4)
    }

    @Test
    fun `several locks are held together`() =
        runBlocking<Unit> {
            holdfast.all("a", "b").withLock {
                assertThat(isFree()).isFalse()
                assertThat(holdfast.all("b", "c").tryWithLock { "entered" }).isNull()
                assertThat(holdfast.semaphore("s", 1).tryWithPermit { "entered" }).isEqualTo("entered")
            }
            assertThat(isFree()).isTrue()
        }
}
