package dev.holdfast.lock.engine;

import dev.holdfast.lock.Subject;
import java.util.Collection;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A live view of the leases that a client would reclaim. For any thread that holds no resource's mutex. */
record HeldLeases(Collection<LocalResource> resources) implements GracePeriod.Holdings {

    @Override
    public Stream<Subject> subjects() {
        return resources.stream()
                .filter(resource -> reclaimOf(resource) != null)
                .map(LocalResource::subject);
    }

    @Override
    public void rehearseReclaim() {
        resources.stream()
                .map(HeldLeases::reclaimOf)
                .filter(Objects::nonNull)
                .findFirst()
                .ifPresent(LeaseReclaim::rehearse);
    }

    private static @Nullable LeaseReclaim reclaimOf(LocalResource resource) {
        return resource.<@Nullable LeaseReclaim>callUnderMutex(actions -> {
            for (StoreLease lease : resource.storeLeases()) if (lease.reclaim != null) return lease.reclaim;
            return null;
        });
    }
}
