package dev.holdfast.kotlin

import dev.holdfast.lock.DistributedLock
import dev.holdfast.lock.LeaseLostException
import dev.holdfast.lock.LockLease
import dev.holdfast.lock.Locks
import dev.holdfast.lock.LossCause
import dev.holdfast.lock.MultiLease
import dev.holdfast.lock.MultiLock
import dev.holdfast.lock.ReleaseOutcome
import dev.holdfast.lock.memory.InMemoryLeaseStore
import dev.holdfast.lock.spi.TimeSource
import java.util.concurrent.CompletableFuture
import java.util.concurrent.Executor
import java.util.concurrent.LinkedBlockingQueue
import java.util.concurrent.TimeUnit
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.async
import kotlinx.coroutines.runBlocking
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.mockito.Mockito.mock

/** What happens to a lease between its grant and the moment at which a busy dispatcher resumes the coroutine. */
@Timeout(30)
class LostBeforeTheBlockTest {
    @Volatile private var pause = 0L
    @Volatile private var wallStep = 0L
    @Volatile private var callbacks = Executor(Runnable::run)

    private val system = TimeSource.system()
    private val clock =
        object : TimeSource by system {
            override fun nanos() = system.nanos() + pause

            override fun wallMillis() = system.wallMillis() + wallStep
        }
    private val locks = Locks.builder(InMemoryLeaseStore(clock)).time(clock).callbacks { callbacks.execute(it) }.build()

    @AfterEach fun close() = locks.close()

    private fun <T> resumedAfter(event: () -> Unit, call: suspend () -> T): Result<T> = runBlocking {
        val grants = LinkedBlockingQueue<Runnable>()
        callbacks = Executor(grants::add)
        val result = async(start = CoroutineStart.UNDISPATCHED) { runCatching { call() } }
        val grant = grants.take()
        callbacks = Executor(Runnable::run)
        grant.run()
        event()
        result.await()
    }

    @Test
    fun `no block starts on a lease that has expired`() {
        var starts = 0
        val calls =
            listOf<suspend () -> Int?>(
                { locks.lock("a").withLock { starts++ } },
                { locks.lock("b").tryWithLock { starts++ } },
                { locks.all("c", "d").withLock { starts++ } },
                { locks.semaphore("e", 1).withPermit { starts++ } },
            )
        for (call in calls) {
            val result = resumedAfter({ pause += TimeUnit.MINUTES.toNanos(1) }, call)
            assertThat(starts).isZero()
            assertThat(result.exceptionOrNull()).isInstanceOf(LeaseLostException::class.java)
        }
    }

    @Test
    fun `a block starts on a lease in doubt`() {
        val result =
            resumedAfter({ wallStep = TimeUnit.MINUTES.toMillis(1) }) { locks.lock("a").withLock { it.isHeld } }
        assertThat(result.getOrThrow()).isFalse()
    }

    @Test
    fun `a block starts on a strict mock of a MultiLease`() {
        val lease =
            mock(MultiLease::class.java) { call ->
                when (call.method.name) {
                    "whenLost" -> CompletableFuture<LossCause>()
                    "releaseAsync" -> CompletableFuture.completedFuture(ReleaseOutcome.RELEASED)
                    else -> throw AssertionError("not stubbed: ${call.method}")
                }
            }
        val lock = mock(MultiLock::class.java) { CompletableFuture.completedFuture(lease) }
        assertThat(runBlocking { lock.withLock { "ran" } }).isEqualTo("ran")
    }

    @Test
    fun `a block starts on a stubbed lease`() {
        val lock = locks.lock("a")
        val stub =
            object : DistributedLock by lock {
                override fun acquireAsync() =
                    lock.acquireAsync().thenApply<LockLease> {
                        object : LockLease by it {
                            override fun isHeld() = false
                        }
                    }
            }
        assertThat(runBlocking { stub.withLock { "ran" } }).isEqualTo("ran")
    }
}
