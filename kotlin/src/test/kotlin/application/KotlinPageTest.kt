package application

import dev.holdfast.Holdfast
import dev.holdfast.kotlin.tryWithLock
import dev.holdfast.kotlin.withLock
import dev.holdfast.lock.DistributedLock
import java.io.File
import java.util.concurrent.CountDownLatch
import kotlin.time.Duration.Companion.milliseconds
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import kotlinx.coroutines.yield
import org.aopalliance.intercept.MethodInterceptor
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.junit.jupiter.api.assertThrows
import org.springframework.aop.framework.ProxyFactory

/** The Kotlin recipes of docs/features/async.md, which stand at the end of this file, under their faults. */
@Timeout(60)
class KotlinPageTest {
    private val holdfast = Holdfast.inMemory()
    private val lock = holdfast.lock("account:ada")
    private val committing = CompletableDeferred<Unit>()
    private val committed = CountDownLatch(1)

    inner class SlowCommits : Accounts {
        override suspend fun deposit(account: String, cents: Long) =
            withContext(Dispatchers.IO) {
                committing.complete(Unit)
                committed.await()
            }
    }

    /** With any advice, Spring runs a suspending function in a coroutine that its caller does not wait for. */
    private val accounts =
        ProxyFactory(SlowCommits()).apply { addAdvice(MethodInterceptor { it.proceed() }) }.proxy as Accounts

    @AfterEach
    fun close() {
        committed.countDown()
        holdfast.close()
    }

    private suspend fun isFree() = lock.tryWithLock { true } ?: false

    @Test
    fun `the page shows these recipes`() {
        fun code(text: String) = text.replace(Regex("import .*|//.*|\\s"), "")
        val pitfalls = File("../docs/features/async.md").readText().substringAfter("### Wrap writes")
        val recipes = pitfalls.split("```kotlin").drop(1).map { code(it.substringBefore("```")) }
        assertThat(recipes).hasSize(3)
        assertThat(code(File("src/test/kotlin/application/KotlinPageTest.kt").readText())).contains(recipes)
    }

    @Test
    fun `a cancelled deposit keeps its lock until the bean has committed`() =
        runBlocking<Unit> {
            val request = launch { depositLocked(holdfast, accounts, "ada", 1) }
            committing.await()
            request.cancel()
            val next = lock.tryWithLock(500.milliseconds) { "entered" }
            committed.countDown()
            request.join()
            assertThat(next).isNull()
            assertThat(isFree()).isTrue()
        }

    @Test
    fun `without the recipe a cancellation releases the lock during the commit`() =
        runBlocking<Unit> {
            val request = launch { lock.withLock { accounts.deposit("ada", 1) } }
            committing.await()
            request.cancelAndJoin()
            assertThat(isFree()).isTrue()
        }

    @Test
    fun `children in a scope run under the lock`() =
        runBlocking<Unit> {
            val free = mutableListOf<Boolean>()
            exportAll(lock, listOf("a", "b")) {
                yield()
                free += isFree()
            }
            assertThat(free).containsExactly(false, false)
        }

    @Test
    fun `a flow marks only the events that its collector has handled under the lock`() =
        runBlocking<Unit> {
            val sent = mutableListOf<String>()
            val outbox =
                object : Outbox {
                    override suspend fun pending() = listOf("a", "b", "c", "d")

                    override suspend fun markSent(event: String) {
                        sent += event
                    }
                }
            assertThrows<IllegalStateException> {
                pendingEvents(lock, outbox).collect {
                    assertThat(isFree()).isFalse()
                    check(it != "c")
                }
            }
            assertThat(sent).containsExactly("a", "b")
            assertThat(isFree()).isTrue()
        }
}

interface Accounts {
    suspend fun deposit(account: String, cents: Long)
}

suspend fun depositLocked(holdfast: Holdfast, accounts: Accounts, account: String, cents: Long) {
    holdfast.lock("account:$account").withLock { withContext(NonCancellable) { accounts.deposit(account, cents) } }
}

suspend fun exportAll(lock: DistributedLock, parts: List<String>, export: suspend (String) -> Unit) {
    lock.withLock { coroutineScope { parts.forEach { part -> launch { export(part) } } } }
}

interface Outbox {
    suspend fun pending(): List<String>

    suspend fun markSent(event: String)
}

fun pendingEvents(lock: DistributedLock, outbox: Outbox): Flow<String> = flow {
    lock.withLock {
        for (event in outbox.pending()) {
            emit(event)
            outbox.markSent(event)
        }
    }
}
