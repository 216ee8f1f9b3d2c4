package dev.holdfast.lock.redis;

import dev.holdfast.lock.internal.SlowPolling;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** What a store has answered about one name, and what it has told each client. */
final class StoreHistory {

    /** @param number of the grant; 0 if the message has none */
    private record Message(String what, OwnerId owner, long number) {}

    private final List<Object> answers = new ArrayList<>();
    private final Map<String, List<Message>> messages = new ConcurrentHashMap<>();

    void answered(Object answer) {
        answers.add(answer);
    }

    /** The messages to one client arrive one after the other. */
    void heard(String client, String what, OwnerId owner, long number) {
        messages.computeIfAbsent(client, absent -> new ArrayList<>()).add(new Message(what, owner, number));
    }

    /**
     * Text that is the same for two stores that behave alike.
     *
     * @param numbered whether the numbers of grants matter, of which only the order does. Where several hold a name, the
     *     stores number them in different ways
     */
    String text(boolean numbered) {
        NavigableSet<Long> numbers = new TreeSet<>();
        for (Object answer : answers) if (answer instanceof Reply.Granted granted) numbers.add(granted.grant());
        messages.values().forEach(all -> all.forEach(message -> numbers.add(message.number)));
        numbers.remove(0L);
        if (!numbered) numbers.clear();
        StringBuilder text = new StringBuilder();
        for (Object answer : answers) text.append(text(answer, numbers)).append("; ");
        new TreeMap<>(messages).forEach((client, all) -> {
            text.append("\n      ").append(client).append(" hears ");
            for (Message message : all)
                text.append(message.what)
                        .append(message.owner.text())
                        .append(rank(message.number, numbers))
                        .append("; ");
        });
        return text.toString();
    }

    private static String text(Object answer, NavigableSet<Long> numbers) {
        if (answer instanceof Reply.Granted granted) return "granted" + rank(granted.grant(), numbers);
        if (!(answer instanceof Reply.Busy busy)) return answer.toString();
        return "busy" + rank(busy.lastGrant(), numbers) + " for " + length(busy.remaining())
                + (busy.maybeIdle() ? ", perhaps idle" : "") + (SlowPolling.isAllowedBy(busy) ? ", far back" : "");
    }

    private static String rank(long number, NavigableSet<Long> numbers) {
        return numbers.isEmpty() ? "" : " #" + numbers.headSet(number, true).size();
    }

    private static String length(Duration remaining) {
        if (remaining.isZero()) return "an unknown time";
        return remaining.compareTo(StoreOperation.CLAIM) > 0 ? "a lease" : "a claim";
    }
}
