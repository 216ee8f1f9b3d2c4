package dev.holdfast.examples.check.run;

import dev.holdfast.examples.check.client.Client;
import dev.holdfast.examples.check.client.Order;
import dev.holdfast.examples.check.client.Task;
import dev.holdfast.examples.check.judge.Check;
import dev.holdfast.examples.common.Workshop;
import dev.holdfast.rig.ChildJvm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The client JVMs of a run. Each has a number of its own; who is killed gets a successor with the next one. */
final class Crew {

    /** Long enough for the threads of a client to get hold of nearly every lock, before it is killed or stopped. */
    private static final long CLING_MILLIS = 600;

    /** @param cables what its connections go through; none if they are direct */
    record Member(int number, ChildJvm jvm, List<Cable> cables) {}

    /** Waits for the next write of one client under a lock of one subject. */
    private record Trap(ChildJvm writer, String subject, CompletableFuture<Task.Write> caught) {

        boolean catches(ChildJvm from, Task.Write write) {
            return from.equals(writer) && write.name().startsWith(subject + '/') && caught.complete(write);
        }
    }

    private final List<String> uris;
    private final Task.Common task;
    private final Resource resource;
    private final boolean wired;
    private final Workshop workshop;
    private final List<Member> members = new ArrayList<>();
    private volatile @Nullable Trap trap;
    private final Semaphore writes = new Semaphore(0);
    private int started;
    private long begun;

    /**
     * @param uris those of the servers
     * @param wired whether connections go through {@link Cable}s
     */
    Crew(List<String> uris, Task.Common task, Resource resource, boolean wired, Workshop workshop) {
        this.uris = uris;
        this.task = task;
        this.resource = resource;
        this.wired = wired;
        this.workshop = workshop;
    }

    /** Starts so many, and returns when all are connected. */
    void assemble(int size) throws IOException {
        for (int i = 0; i < size; i++) members.add(start());
        for (Member member : members) awaitReady(member);
    }

    private Member start() throws IOException {
        List<Cable> cables = new ArrayList<>();
        for (String uri : wired ? uris : List.<String>of()) cables.add(workshop.add(Cable.to(uri)));
        int number = ++started;
        ChildJvm jvm = workshop.start("client-" + number, Client.class, "-Xmx128m");
        jvm.send(new Task(number, wired ? cables.stream().map(Cable::address).toList() : uris, task));
        return new Member(number, jvm, cables);
    }

    private void awaitReady(Member member) throws IOException {
        member.jvm.await(Task.Ready.class, Duration.ofSeconds(60));
        member.jvm.listen(Task.Write.class, write -> write(member.jvm, write), () -> {});
    }

    private void write(ChildJvm writer, Task.Write write) {
        resource.write(write);
        writes.release();
        Trap set = trap;
        if (set == null || !set.catches(writer, write)) acknowledge(writer, write);
    }

    /**
     * Waits until a thread of the member is in a critical section of this subject, and keeps it there by not acknowledging its
     * write. Gives up after the timeout.
     *
     * @return lets the thread go on
     */
    Runnable detain(Member member, String subject, Duration timeout) {
        CompletableFuture<Task.Write> caught = new CompletableFuture<>();
        trap = new Trap(member.jvm, subject, caught);
        try {
            Task.Write write =
                    caught.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).join();
            return () -> acknowledge(member.jvm, write);
        } catch (CompletionException none) {
            return () -> {};
        }
    }

    /** Waits until the members have written so often, or for this time. Returns whether they have. */
    boolean awaitWrites(int count, Duration timeout) throws InterruptedException {
        return writes.tryAcquire(count, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static void acknowledge(ChildJvm writer, Task.Write write) {
        try {
            writer.send(new Order.Written(write.who()));
        } catch (IOException killed) {
            // It needs no answer any more.
        }
    }

    /** @param now the beginning of the run, in nanoseconds */
    void begin(long now) throws IOException {
        begun = now;
        tell(new Order.Begin(now));
    }

    private void tell(Order order) throws IOException {
        for (Member member : members) member.jvm.send((Record) order);
    }

    /** The member whom a fault befalls. */
    Member chosen(int choice) {
        return members.get(choice % members.size());
    }

    /** Kills a member while it holds locks, and returns its successor when that works. */
    Member replace(Member victim) throws IOException, InterruptedException {
        // A lock without a TTL shows its fault only if its holder is the one who dies.
        if (task.twins().contains(Check.WAITS.twin())) detain(victim, Check.WAITS.twin(), Duration.ofSeconds(4));
        cling(victim);
        victim.jvm.kill();
        victim.cables.forEach(Cable::close);
        Member next = start();
        members.set(members.indexOf(victim), next);
        awaitReady(next);
        next.jvm.send(new Order.Begin(begun));
        return next;
    }

    /** Stops a member for this time while it holds locks. */
    void pause(Member victim, long millis) throws IOException, InterruptedException {
        cling(victim);
        victim.jvm.freeze();
        TimeUnit.MILLISECONDS.sleep(millis);
        victim.jvm.resume();
        victim.jvm.send(new Order.Cling(false));
    }

    private static void cling(Member victim) throws IOException, InterruptedException {
        victim.jvm.send(new Order.Cling(true));
        TimeUnit.MILLISECONDS.sleep(CLING_MILLIS);
    }

    /** Ends the work of all, and returns when their last requests were answered. */
    void end() throws IOException, InterruptedException {
        tell(new Order.End());
        for (Member member : members) member.jvm.waitFor(20_000);
    }
}
