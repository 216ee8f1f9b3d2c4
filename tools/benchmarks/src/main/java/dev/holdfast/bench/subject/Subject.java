package dev.holdfast.bench.subject;

import java.util.function.Function;
import org.springframework.integration.redis.util.RedisLockRegistry.RedisLockType;

/**
 * The measured libraries, with their names in reports. Each is opened by a lambda, because method references would load the
 * classes of all libraries, and a new JVM is measured with one.
 */
public enum Subject {
    /** The baseline: the cost of the client alone, without waiting, fencing, renewals or reentrancy. */
    LETTUCE("bare Lettuce", uri -> new LettuceLibrary(uri)),
    /** Without any server. */
    JAVA("java.util.concurrent", uri -> SingleUse.java()),
    REDISSON("Redisson", uri -> new RedissonLibrary(RedissonLibrary.client(uri), false)),
    SPRING("Spring (pub/sub)", uri -> SpringLocks.spring(uri, RedisLockType.PUB_SUB_LOCK, false)),
    /** The default mode of Spring Integration: a waiter retries every 100 ms. */
    SPRING_SPIN("Spring (default)", uri -> SpringLocks.spring(uri, RedisLockType.SPIN_LOCK, false)),
    SHEDLOCK("ShedLock", uri -> SpringLocks.shedLock(uri)),
    SHEDLOCK_JEDIS("ShedLock/Jedis", uri -> SpringLocks.shedLockOverJedis(uri)),
    HOLDFAST("Holdfast", uri -> HoldfastLibrary.overLettuce(uri)),
    HOLDFAST_REDISSON("Holdfast/Redisson", uri -> HoldfastLibrary.overRedisson(uri)),
    HOLDFAST_JEDIS("Holdfast/Jedis", uri -> HoldfastLibrary.overJedis(uri)),
    HOLDFAST_METERS("Holdfast, lock metrics", uri -> HoldfastLibrary.metered(uri, false)),
    HOLDFAST_METERED("Holdfast, all metrics", uri -> HoldfastLibrary.metered(uri, true)),
    /** As many clients as waiters, over one connection, so that the queue is in the server. */
    HOLDFAST_CLIENTS("Holdfast, client per waiter", uri -> HoldfastLibrary.clientEach(uri)),
    /** Behind the interfaces of two of the peers. */
    HOLDFAST_REGISTRY("Holdfast as Spring's registry", uri -> SpringLocks.holdfastRegistry(uri)),
    HOLDFAST_PROVIDER("Holdfast as ShedLock's provider", uri -> SpringLocks.holdfastProvider(uri)),
    HOLDFAST_QUORUM("Holdfast, quorum", uri -> HoldfastLibrary.quorum()),
    HOLDFAST_RETAINING("Holdfast, locks retained", uri -> HoldfastLibrary.retaining(uri)),
    HOLDFAST_PLAIN("Holdfast, plain lock", uri -> HoldfastLibrary.plain(uri)),
    /** Rate limiters only. */
    BUCKET4J("Bucket4j", uri -> SingleUse.bucket4j(uri)),
    /** {@code getFairLock}, which is FIFO like Holdfast's lock. */
    REDISSON_FAIR("Redisson (fair)", uri -> new RedissonLibrary(RedissonLibrary.client(uri), true)),
    SPRING_RENEWING("Spring (renewing)", uri -> SpringLocks.spring(uri, RedisLockType.PUB_SUB_LOCK, true));

    private final String title;
    private final Function<String, Library> connect;

    Subject(String title, Function<String, Library> connect) {
        this.title = title;
        this.connect = connect;
    }

    public String title() {
        return title;
    }

    public Library open(String uri) {
        return connect.apply(uri);
    }
}
