package dev.holdfast.examples.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.Holdfast;
import dev.holdfast.rig.ChildJvm;
import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.h2.jdbcx.JdbcDataSource;
import org.h2.tools.Server;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;

/**
 * Payments that come twice and out of order, while instances are killed and replaced and the database is away. An own trigger of
 * the database writes down each change, so that a repeated or early one would be seen.
 */
@Tag("demo")
@Tag("gate")
class KafkaTest {

    private static final int ACCOUNTS = 5;
    private static final int PAYMENTS = 60;
    private static final String MEMORY = "jdbc:h2:mem:bank;DB_CLOSE_DELAY=-1";

    private final Random random = new Random(17);
    private final long[] balances = new long[ACCOUNTS];
    private final int databasePort = Ports.free();

    private Server database() throws SQLException {
        return Server.createTcpServer("-tcpPort", Integer.toString(databasePort))
                .start();
    }

    private String databaseUri() {
        return "jdbc:h2:tcp://127.0.0.1:" + databasePort + "/mem:bank";
    }

    /** Each payment once or twice, on any partition, up to ten places from where it belongs. */
    @SuppressWarnings("FutureReturnValueIgnored") // the test waits for every record to arrive
    private void pay(KafkaProducer<String, String> producer, int from, int to) {
        List<Map.Entry<Double, ProducerRecord<String, String>>> sent = new ArrayList<>();
        for (int number = from; number <= to; number++)
            for (int account = 0; account < ACCOUNTS; account++) {
                int amount = random.nextInt(100) + 1;
                balances[account] += amount;
                for (int copy = random.nextInt(2); copy < 2; copy++)
                    sent.add(Map.entry(
                            number + random.nextDouble() * 10,
                            new ProducerRecord<>(
                                    "payments", random.nextInt(4), "account-" + account, number + " " + amount)));
            }
        sent.sort(Map.Entry.comparingByKey());
        sent.forEach(each -> producer.send(each.getValue()));
        producer.flush();
    }

    private static long count(String query) {
        try (Connection connection = DriverManager.getConnection(MEMORY);
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(query)) {
            result.next();
            return result.getLong(1);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static ChildJvm worker(String broker, String redis, String database) throws IOException {
        ChildJvm worker = ChildJvm.start(null, ChildJvm.SHORT_LIVED, PaymentWorker.class, broker, redis, database);
        worker.await("ready", Duration.ofSeconds(60));
        worker.listen(line -> {}, () -> {});
        return worker;
    }

    @Test
    void nothingIsMissingRepeatedOrOutOfOrder(@TempDir Path folder) throws Exception {
        Server database = database();
        try (Connection connection = DriverManager.getConnection(MEMORY);
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE account (id VARCHAR(20) PRIMARY KEY, balance BIGINT, last BIGINT)");
            statement.execute("CREATE TABLE change (id IDENTITY, account VARCHAR(20), number BIGINT)");
            statement.execute("CREATE TRIGGER changes AFTER UPDATE ON account FOR EACH ROW CALL \""
                    + ChangeLog.class.getName() + "\"");
            for (int i = 0; i < ACCOUNTS; i++)
                statement.execute("INSERT INTO account VALUES ('account-" + i + "', 0, 0)");
        }
        try (Broker broker = new Broker(folder);
                LocalRedis redis = LocalRedis.start();
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, broker.address()),
                        new StringSerializer(),
                        new StringSerializer())) {
            pay(producer, 1, PAYMENTS / 3);
            ChildJvm one = worker(broker.address(), redis.uri(), databaseUri());
            ChildJvm two = worker(broker.address(), redis.uri(), databaseUri());
            Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> count("SELECT COUNT(*) FROM change") > 20);
            one.kill();
            pay(producer, PAYMENTS / 3 + 1, 2 * PAYMENTS / 3);
            database.stop();
            ChildJvm three = worker(broker.address(), redis.uri(), databaseUri());
            two.close();
            database = database();
            // The last instance is one of Spring Kafka.
            try (AnnotationConfigApplicationContext spring = new AnnotationConfigApplicationContext()) {
                spring.registerBean("broker", String.class, broker::address);
                spring.registerBean(Holdfast.class, () -> Holdfast.connect(redis.uri()));
                spring.register(Listening.class);
                spring.refresh();
                pay(producer, 2 * PAYMENTS / 3 + 1, PAYMENTS);
                Awaitility.await()
                        .atMost(Duration.ofMinutes(2))
                        .until(() -> count("SELECT MIN(last) FROM account") == PAYMENTS);
            }
            three.close();
        } finally {
            database.stop();
        }
        assertThat(count("SELECT SUM(balance) FROM account"))
                .isEqualTo(Arrays.stream(balances).sum());
        assertThat(count("SELECT COUNT(*) FROM change")).isEqualTo((long) ACCOUNTS * PAYMENTS);
        assertThat(count("SELECT COUNT(*) FROM change a JOIN change b ON a.account = b.account AND a.id < b.id"
                        + " WHERE a.number >= b.number"))
                .isZero();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableKafka
    static class Listening {

        @Bean
        Accounts accounts(Holdfast holdfast) {
            JdbcDataSource database = new JdbcDataSource();
            database.setURL(MEMORY);
            return new Accounts(holdfast, database);
        }

        @Bean
        PaymentListener listener(Accounts accounts) {
            return new PaymentListener(accounts);
        }

        @Bean
        ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory(String broker) {
            ConcurrentKafkaListenerContainerFactory<String, String> factory =
                    new ConcurrentKafkaListenerContainerFactory<>();
            factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(
                    PaymentWorker.settings(broker),
                    new org.apache.kafka.common.serialization.StringDeserializer(),
                    new org.apache.kafka.common.serialization.StringDeserializer()));
            return factory;
        }
    }
}
