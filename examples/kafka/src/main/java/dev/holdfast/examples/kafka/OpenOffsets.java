package dev.holdfast.examples.kafka;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Commits records in the order of their partition: Kafka has one offset for each partition, not for each record. */
final class OpenOffsets {

    private final Map<TopicPartition, CompletableFuture<Void>> last = new ConcurrentHashMap<>();

    /** Runs {@code commit}, on any thread, when this record and all before it are done. */
    void add(ConsumerRecord<?, ?> read, CompletableFuture<Void> done, Runnable commit) {
        var _ = last.compute(
                new TopicPartition(read.topic(), read.partition()),
                (partition, before) -> before == null ? done.thenRun(commit) : before.runAfterBoth(done, commit));
    }
}
