package dev.holdfast.examples.kafka;

import dev.holdfast.lock.HoldfastException;
import java.time.Duration;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.support.Acknowledgment;

/** As {@link PaymentConsumer}, for Spring Kafka. */
public class PaymentListener {

    private static final System.Logger LOG = System.getLogger(PaymentListener.class.getName());

    private final Accounts accounts;
    private final OpenOffsets open = new OpenOffsets();

    public PaymentListener(Accounts accounts) {
        this.accounts = accounts;
    }

    @KafkaListener(topics = "payments", groupId = "bank", ackMode = "MANUAL")
    public void on(ConsumerRecord<String, String> payment, Acknowledgment ack) {
        String[] fields = payment.value().split(" ", 2);
        try {
            open.add(payment, accounts.offer(payment.key(), Long.parseLong(fields[0]), fields[1]), ack::acknowledge);
        } catch (HoldfastException e) {
            LOG.log(System.Logger.Level.WARNING, "The payment will be retried", e);
            ack.nack(Duration.ofMillis(500)); // if it were thrown, Spring would skip the record after ten tries
        }
    }
}
