package dev.holdfast.examples.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.sequence.GapTooLargeException;
import dev.holdfast.rig.LocalRedis;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;

/** Both consumers of the manual on a real broker, while Redis or the database is down. */
@Tag("demo")
@Tag("gate")
@SuppressWarnings("try") // an instance runs, and is not used
class OutagesTest {

    private static final String DATABASE = "jdbc:h2:mem:outages;DB_CLOSE_DELAY=-1";

    /** More than Spring's default error handler makes. */
    private static final int MANY_TRIES = 11;

    private static Broker broker;
    private static LocalRedis redis;
    private static Admin admin;
    private static KafkaProducer<String, String> producer;
    private static long sent;

    private final AtomicBoolean databaseDown = new AtomicBoolean();
    private final AtomicInteger deliveries = new AtomicInteger();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        broker = new Broker(folder);
        redis = LocalRedis.start("--appendonly", "yes", "--appendfsync", "always");
        execute("CREATE TABLE account (id VARCHAR(40) PRIMARY KEY, balance BIGINT, last BIGINT)");
        Map<String, Object> settings = Map.of("bootstrap.servers", broker.address(), "default.api.timeout.ms", 240_000);
        admin = Admin.create(settings);
        admin.createTopics(List.of(new NewTopic("payments", 1, (short) 1)))
                .all()
                .get();
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    @AfterAll
    static void stop() {
        try (Broker last = broker;
                LocalRedis server = redis;
                Admin client = admin) {
            if (producer != null) producer.close();
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(50));
    }

    private static void execute(String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(DATABASE);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static String account(String name) throws SQLException {
        execute("INSERT INTO account VALUES ('" + name + "', 0, 0)");
        return name;
    }

    private static long balance(String account) throws SQLException {
        try (Connection connection = DriverManager.getConnection(DATABASE);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT balance FROM account WHERE id = '" + account + "'")) {
            assertThat(row.next()).isTrue();
            return row.getLong(1);
        }
    }

    private static void pay(String account, int... numbers) throws Exception {
        for (int number : numbers)
            sent = producer.send(new ProducerRecord<>("payments", account, number + " 1"))
                            .get()
                            .offset()
                    + 1;
    }

    private static long committed() throws Exception {
        return admin.listConsumerGroupOffsets("bank").partitionsToOffsetAndMetadata().get().values().stream()
                .mapToLong(OffsetAndMetadata::offset)
                .sum();
    }

    private static Holdfast connect() {
        return Holdfast.builder(redis.uri()).patience(Duration.ofMillis(50)).connect();
    }

    private Accounts accounts(Holdfast holdfast) {
        return new Accounts(holdfast, (DataSource) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DataSource.class}, (self, method, arguments) -> {
                    if (databaseDown.get()) throw new SQLException("the database is down");
                    return DriverManager.getConnection(DATABASE);
                }));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableKafka
    static class Listening {}

    private AutoCloseable instance(String kind) {
        Holdfast holdfast = connect();
        Accounts accounts = accounts(holdfast);
        AutoCloseable consumer = kind.equals("spring") ? spring(accounts) : plain(accounts);
        return () -> {
            try (holdfast;
                    accounts) {
                consumer.close();
            }
        };
    }

    private AutoCloseable spring(Accounts accounts) {
        ConcurrentKafkaListenerContainerFactory<String, String> factory =
                new ConcurrentKafkaListenerContainerFactory<>();
        factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(
                PaymentWorker.settings(broker.address()), new StringDeserializer(), new StringDeserializer()));
        factory.getContainerProperties().setPollTimeout(50);
        factory.setRecordInterceptor((payment, consumer) -> {
            deliveries.incrementAndGet();
            return payment;
        });
        AnnotationConfigApplicationContext spring = new AnnotationConfigApplicationContext();
        spring.registerBean(
                "kafkaListenerContainerFactory", ConcurrentKafkaListenerContainerFactory.class, () -> factory);
        spring.registerBean(PaymentListener.class, () -> new PaymentListener(accounts));
        spring.register(Listening.class);
        spring.refresh();
        return spring;
    }

    private AutoCloseable plain(Accounts accounts) {
        AtomicBoolean ended = new AtomicBoolean();
        CompletableFuture<Void> polling = CompletableFuture.runAsync(
                () -> {
                    try (var kafka =
                            new KafkaConsumer<String, String>(
                                    PaymentWorker.settings(broker.address()),
                                    new StringDeserializer(),
                                    new StringDeserializer()) {
                                @Override
                                public ConsumerRecords<String, String> poll(Duration timeout) {
                                    ConsumerRecords<String, String> payments = super.poll(timeout);
                                    deliveries.addAndGet(payments.count());
                                    return payments;
                                }
                            }) {
                        PaymentConsumer payments = new PaymentConsumer(kafka, accounts);
                        while (!ended.get()) payments.poll();
                    }
                },
                work -> new Thread(work).start());
        return () -> {
            ended.set(true);
            polling.get();
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring", "plain"})
    void noPaymentIsSkippedWhileRedisIsDown(String kind) throws Exception {
        String account = account("redis-" + kind);
        try (AutoCloseable instance = instance(kind)) {
            pay(account, 1);
            await().until(() -> committed() == sent);
            redis.kill();
            try {
                deliveries.set(0);
                pay(account, 2);
                await().until(() -> deliveries.get() >= MANY_TRIES);
            } finally {
                redis.restart();
            }
            pay(account, 4, 3, 5);
            await().until(() -> committed() == sent);
            assertThat(balance(account)).isEqualTo(5);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring", "plain"})
    void aLaterInstanceAppliesWhatWasBufferedWhileTheDatabaseWasDown(String kind) throws Exception {
        String account = account("database-" + kind);
        databaseDown.set(true);
        try (AutoCloseable first = instance(kind)) {
            pay(account, 1, 3, 2);
            await().until(() -> deliveries.get() >= 3);
        }
        assertThat(committed()).isLessThanOrEqualTo(sent - 3);
        databaseDown.set(false);
        try (AutoCloseable second = instance(kind)) {
            await().until(() -> committed() == sent);
            assertThat(balance(account)).isEqualTo(3);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring", "plain"})
    void anAccountThatRedisDoesNotKnowGoesOnFromTheNumberInTheDatabase(String kind) throws Exception {
        String account = account("forgotten-" + kind);
        execute("UPDATE account SET last = 5000 WHERE id = '" + account + "'");
        try (AutoCloseable instance = instance(kind)) {
            pay(account, 5000, 5002, 5001);
            await().until(() -> committed() == sent);
            assertThat(balance(account)).isEqualTo(2);
        }
    }

    @Test
    void aPaymentFarAheadOfTheDatabaseSkipsNoEarlierOne() throws Exception {
        try (Holdfast holdfast = connect();
                Accounts accounts = accounts(holdfast)) {
            String account = account("ahead");
            await().until(() ->
                    catchThrowable(() -> accounts.offer(account, 5000, "1")) instanceof GapTooLargeException);
            offer(accounts, account, 1).get();
            assertThat(balance(account)).isEqualTo(1);
        }
    }

    @Test
    void onlyAStreamWithWaitingPaymentsStaysOpen() throws Exception {
        try (Holdfast holdfast = connect();
                Accounts accounts = accounts(holdfast)) {
            for (int i = 0; i < 5; i++) offer(accounts, account("idle-" + i), 1).get();
            CompletableFuture<Void> early = offer(accounts, account("early"), 2);
            await().until(() -> accounts.openStreams() == 1);
            assertThat(early).isNotDone();
            offer(accounts, "early", 1).get();
            await().until(() -> early.isDone() && accounts.openStreams() == 0);
            assertThat(balance("early")).isEqualTo(2);
        }
    }

    /** Retries, as the consumers do. */
    private static CompletableFuture<Void> offer(Accounts accounts, String account, long number) {
        return await().ignoreExceptions().until(() -> accounts.offer(account, number, "1"), future -> true);
    }
}
