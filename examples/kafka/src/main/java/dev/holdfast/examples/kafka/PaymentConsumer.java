package dev.holdfast.examples.kafka;

import dev.holdfast.lock.HoldfastException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;

/** Reads payments, and commits an offset when all payments before it are in the database. */
public final class PaymentConsumer {

    private static final System.Logger LOG = System.getLogger(PaymentConsumer.class.getName());

    private final Consumer<String, String> kafka;
    private final Accounts accounts;
    private final OpenOffsets open = new OpenOffsets();
    private final Map<TopicPartition, OffsetAndMetadata> done = new ConcurrentHashMap<>();

    public PaymentConsumer(Consumer<String, String> kafka, Accounts accounts) {
        this.kafka = kafka;
        this.accounts = accounts;
        kafka.subscribe(List.of("payments"));
    }

    public void poll() {
        ConsumerRecords<String, String> payments = kafka.poll(Duration.ofMillis(100));
        for (TopicPartition partition : payments.partitions()) offer(partition, payments.records(partition));
        done.keySet().retainAll(kafka.assignment());
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>(done);
        try {
            kafka.commitSync(offsets);
            offsets.forEach(done::remove);
        } catch (CommitFailedException | RebalanceInProgressException e) {
            // Another consumer gets these payments again, and finds that they are applied.
        }
    }

    private void offer(TopicPartition partition, List<ConsumerRecord<String, String>> payments) {
        for (ConsumerRecord<String, String> payment : payments) {
            String[] fields = payment.value().split(" ", 2);
            try {
                var applied = accounts.offer(payment.key(), Long.parseLong(fields[0]), fields[1]);
                open.add(payment, applied, () -> done.put(partition, new OffsetAndMetadata(payment.offset() + 1)));
            } catch (HoldfastException e) {
                LOG.log(System.Logger.Level.WARNING, "The payment will be retried", e);
                kafka.seek(partition, payment.offset()); // the next poll begins with it
                return;
            }
        }
    }
}
