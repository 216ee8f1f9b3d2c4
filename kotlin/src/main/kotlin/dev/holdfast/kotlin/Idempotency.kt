@file:JvmName("Idempotency")

package dev.holdfast.kotlin

import dev.holdfast.counter.idempotency.IdempotencyGuard
import java.util.concurrent.CompletableFuture
import kotlinx.coroutines.async
import kotlinx.coroutines.future.await
import kotlinx.coroutines.supervisorScope

/**
 * Runs [work] once for each [key], in all processes, and returns its result; later calls return the stored result, as
 * [IdempotencyGuard.once] does.
 *
 * Whatever [work] returns is stored, even if its caller was cancelled meanwhile. If the cancellation makes [work]
 * throw, the next caller for the key runs it. `withContext(Dispatchers.IO)` throws then although its block has
 * finished: wrap a step that must not be repeated in `withContext(NonCancellable)`.
 */
public suspend fun <R : Any> IdempotencyGuard<R>.onceSuspending(key: String, work: suspend () -> R): R =
    supervisorScope {
        onceAsync(key) {
                // Completed inside the coroutine: a cancelled Deferred drops its result.
                val outcome = CompletableFuture<R>()
                async { outcome.complete(work()) }.invokeOnCompletion { it?.let(outcome::completeExceptionally) }
                outcome
            }
            .await()
    }
