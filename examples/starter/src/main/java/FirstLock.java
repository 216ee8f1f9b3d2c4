import dev.holdfast.Holdfast;

void main() throws InterruptedException {
    try (var holdfast = Holdfast.connect("redis://localhost:6379")) {
        IO.println("waiting for the lock");
        try (var lease = holdfast.lock("report").acquireWithin(Duration.ofMinutes(1))) { // one holder across all JVMs
            IO.println("holding the lock, fencing token " + lease.fencingToken());
            Thread.sleep(10_000);
        }
        try (var _ = holdfast.semaphore("gateway", 8).acquire()) { // at most 8 holders
            IO.println("holding 1 of 8 permits");
        }
        IO.println("run number " + holdfast.counter("runs").increment()); // atomic across all JVMs
    }
}
