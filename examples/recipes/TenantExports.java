import dev.holdfast.Holdfast;
import dev.holdfast.lock.DistributedSemaphore;
import dev.holdfast.lock.PermitLease;

/** Gives each tenant a limit below a shared one. docs/features/semaphores.md has the rules for changing a limit. */
class TenantExports {
    interface Plans { // your database
        int limit(String tenant);
        void saveLimit(String tenant, int limit);
    }

    private final Holdfast holdfast;
    private final Plans plans;

    TenantExports(Holdfast holdfast, Plans plans) {
        this.holdfast = holdfast;
        this.plans = plans;
    }

    void export(String tenant, Runnable work) throws InterruptedException {
        try (PermitLease own = semaphoreOf(tenant).acquire(); // first, so that a backlog takes no shared permits
                PermitLease shared = holdfast.semaphore("exports", 8).acquire()) {
            work.run();
        }
    }

    void changeLimit(String tenant, int limit) {
        semaphoreOf(tenant).resize(limit); // first, so that Redis accepts the size that callers will read
        plans.saveLimit(tenant, limit);
    }

    private DistributedSemaphore semaphoreOf(String tenant) {
        return holdfast.semaphore("exports:" + tenant, plans.limit(tenant));
    }
}
