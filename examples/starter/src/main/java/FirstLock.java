import dev.holdfast.Holdfast;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.PermitLease;

public class FirstLock {

    public static void main(String[] args) throws InterruptedException {
        try (Holdfast holdfast = Holdfast.connect("redis://localhost:6379")) {
            System.out.println("waiting for the lock");
            try (LockLease lease = holdfast.lock("report").acquire()) { // one holder across all JVMs
                System.out.println("holding the lock, fencing token " + lease.fencingToken());
                Thread.sleep(10_000);
            }
            try (PermitLease permit = holdfast.semaphore("gateway", 8).acquire()) { // at most 8 holders
                System.out.println("holding " + permit.permits() + " of 8 permits");
            }
            System.out.println("run number " + holdfast.counter("runs").increment()); // atomic across all JVMs
        }
    }
}
