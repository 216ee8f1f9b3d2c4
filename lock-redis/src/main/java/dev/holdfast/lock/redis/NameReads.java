package dev.holdfast.lock.redis;

import dev.holdfast.lock.Subject;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.internal.grace.ReclaimingStore.Holder;
import dev.holdfast.lock.internal.grace.ReclaimingStore.NameState;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.Slots;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads the state of names for paused tries, with one command for all names of a kind (and of one slot, on a cluster). */
@SuppressWarnings("FutureReturnValueIgnored") // the failure is forwarded
final class NameReads {

    private static final Script READ =
            LockScripts.load("name_read.lua").allowOom().asReading();

    private record Group(int slot, KeyLayout layout) {}

    private record Entry(List<String> keys, CompletableFuture<NameState> state) {}

    private NameReads() {}

    static List<CompletionStage<NameState>> send(RedisLeaseStore store, List<Subject> subjects, String client) {
        List<CompletionStage<NameState>> states = new ArrayList<>(subjects.size());
        Map<Group, List<Entry>> groups = new LinkedHashMap<>();
        for (Subject subject : subjects) {
            KeyLayout layout = KeyLayout.of(subject.kind());
            Entry entry = new Entry(layout.heldKeys(subject.name()), new CompletableFuture<>());
            states.add(entry.state);
            Group group = new Group(store.server().cluster() ? Slots.of(entry.keys.get(0)) : 0, layout);
            groups.computeIfAbsent(group, absent -> new ArrayList<>()).add(entry);
        }
        groups.forEach((group, entries) -> sendBatch(store, group.layout, entries, client));
        return states;
    }

    private static void sendBatch(RedisLeaseStore store, KeyLayout layout, List<Entry> batch, String client) {
        List<String> keys = batch.stream().flatMap(entry -> entry.keys.stream()).toList();
        CompletionStage<List<NameState>> states =
                store.runAlone(READ, keys, List.of(layout.name(), client)).thenApply(NameReads::parse);
        for (int i = 0; i < batch.size(); i++) {
            int index = i;
            Futures.forward(states.thenApply(all -> all.get(index)), batch.get(i).state);
        }
    }

    private static List<NameState> parse(List<String> reply) {
        long time = Long.parseLong(reply.get(0));
        String[] values = reply.get(1).split(" ", -1);
        List<NameState> states = new ArrayList<>();
        for (int at = 0; at < values.length; at += 3)
            states.add(new NameState(
                    Holder.valueOf(values[at]),
                    Long.parseLong(values[at + 1]),
                    Integer.parseInt(values[at + 2]),
                    time));
        return states;
    }
}
