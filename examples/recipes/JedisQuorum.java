import dev.holdfast.lock.Locks;
import dev.holdfast.lock.quorum.QuorumLeaseStore;
import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.redis.jedis.JedisTransport;
import java.util.List;

/** Quorum locks over Jedis. With Redisson, pass RedissonTransport.of(client), with one client for each server. */
class JedisQuorum implements AutoCloseable {
    final Locks locks; // locks.lock("invoice:42") is a quorum lock
    private final QuorumLeaseStore store;

    JedisQuorum(List<String> uris) { // in the same order in every process
        QuorumLeaseStore.Builder quorum = QuorumLeaseStore.builder();
        for (int i = 0; i < uris.size(); i++) {
            String uri = uris.get(i);
            quorum.member("server " + (i + 1), () -> RedisLeaseStore.owning(JedisTransport.connect(uri)));
        }
        store = quorum.build();
        locks = Locks.on(store);
    }

    @Override
    public void close() {
        locks.close();
        store.close();
    }
}
