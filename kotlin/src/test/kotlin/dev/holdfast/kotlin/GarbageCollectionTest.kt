package dev.holdfast.kotlin

import dev.holdfast.Holdfast
import dev.holdfast.lock.Lease
import java.lang.ref.WeakReference
import java.util.concurrent.CompletableFuture
import java.util.concurrent.Executors
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.asCoroutineDispatcher
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.launch
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout

/** The client stops renewing an asynchronous lease once it is garbage-collected. */
@Timeout(30)
class GarbageCollectionTest {
    @Test
    @Suppress("ExplicitGarbageCollectionCall") // the subject of the test
    fun `a suspended coroutine that nothing references keeps its lease`() {
        val thread = Executors.newSingleThreadExecutor()
        val entered = CompletableFuture<WeakReference<Lease>>()
        thread.asCoroutineDispatcher().use { dispatcher ->
            Holdfast.inMemory().use { holdfast ->
                CoroutineScope(dispatcher).launch {
                    runCatching {
                        holdfast.lock("a").withLock {
                            entered.complete(WeakReference(it))
                            awaitCancellation()
                        }
                    }
                }
                val lease = entered.get()
                // The only thread is free once the coroutine has suspended.
                thread.submit { System.gc() }.get()
                assertThat(lease.get()?.isHeld).isTrue()
            }
        }
    }
}
