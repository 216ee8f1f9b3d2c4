package dev.holdfast.examples.spring;

import dev.holdfast.rig.ChildJvm;
import dev.holdfast.rig.LocalRedis;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;

/** {@code ./demo spring}: a Redis and a database of its own, three instances, and at the end who did what. */
final class Demo {

    private static final int INSTANCES = 3;
    private static final int ORDERS = 60;
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private static final String HELP = """
        Usage: ./demo spring

        Starts a Redis, a database and three instances of a small Spring Boot application on virtual threads. All three
        try to pay the same 60 orders in fenced transactions (@Locked), share a limit of two concurrent calls to a
        payment gateway (@Permits), and schedule a report that only one of them writes each second (@RunOnce). Takes
        about 20 seconds. The source is in examples/spring/.

        Exit codes: 0 if all checks passed, 1 if a check failed, 2 for an invalid option.
        """;

    private Demo() {}

    /** @param args {@code demo}, and what the user typed behind {@code ./demo spring} */
    static int run(String[] args) throws IOException, InterruptedException, SQLException {
        if (args.length == 1) return run();
        boolean help = args[1].equals("--help") || args[1].equals("-h");
        if (help) System.out.print(HELP);
        else System.err.println("demo: unknown option " + args[1] + " (see ./demo spring --help)");
        return help ? 0 : 2;
    }

    private static int run() throws IOException, InterruptedException, SQLException {
        System.out.println("Starting Redis and " + INSTANCES + " instances of the shop. Each tries to pay all " + ORDERS
                + " orders.");
        List<ChildJvm> instances = new ArrayList<>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> instances.forEach(ChildJvm::kill)));
        try (LocalRedis server = LocalRedis.start();
                DemoDatabase database = new DemoDatabase()) {
            for (int i = 1; i <= INSTANCES; i++) instances.add(start("shop-" + i, server, database));
            LettuceConnectionFactory connections =
                    new LettuceConnectionFactory(new RedisStandaloneConfiguration(server.host(), server.port()));
            connections.afterPropertiesSet();
            connections.start();
            try {
                return await(new StringRedisTemplate(connections), instances);
            } finally {
                stop(instances);
                connections.destroy();
            }
        }
    }

    private static void stop(List<ChildJvm> instances) throws InterruptedException {
        for (ChildJvm instance : instances) instance.terminate();
        for (ChildJvm instance : instances) instance.waitFor(10_000);
    }

    private static ChildJvm start(String name, LocalRedis server, DemoDatabase database) throws IOException {
        String classPath = System.getProperty("java.class.path");
        List<String> command = new ArrayList<>(ChildJvm.SHORT_LIVED);
        // The jar of all libraries starts itself; elsewhere, as in an IDE, the classes are on the class path.
        if (classPath.endsWith(".jar") && !classPath.contains(System.getProperty("path.separator")))
            command.addAll(List.of("-jar", classPath));
        else command.addAll(List.of("-cp", classPath, ShopApplication.class.getName()));
        command.addAll(List.of(
                "--shop.instance=" + name,
                "--shop.orders=" + ORDERS,
                "--spring.data.redis.host=" + server.host(),
                "--spring.data.redis.port=" + server.port()));
        command.addAll(database.arguments());
        ChildJvm instance = ChildJvm.start(null, command);
        instance.listen(System.out::println, () -> {});
        return instance;
    }

    private static int await(StringRedisTemplate redis, List<ChildJvm> instances) throws InterruptedException {
        long end = System.nanoTime() + LIMIT.toNanos();
        while (number(redis, "gateway:charges") < ORDERS || sum(redis, "orders paid") < ORDERS) {
            if (!instances.stream().allMatch(ChildJvm::isAlive) || System.nanoTime() - end > 0) {
                System.err.println("demo: an instance exited, or the orders were not paid within " + LIMIT.toMinutes()
                        + " minutes; see the output above");
                return 1;
            }
            Thread.sleep(100);
        }
        // Another round of each instance, in which an order could be paid twice.
        Thread.sleep(1_500);
        stop(instances); // so that their output does not follow the verdict
        return report(redis);
    }

    private static int report(StringRedisTemplate redis) {
        Map<String, List<String>> rows = new TreeMap<>();
        for (int i = 1; i <= INSTANCES; i++) {
            String name = "shop-" + i;
            rows.put(name, List.of(count(redis, "orders paid", name), count(redis, "reports written", name)));
        }
        System.out.printf("%n%-10s %12s %16s%n", "instance", "orders paid", "reports written");
        rows.forEach((name, row) -> System.out.printf("%-10s %12s %16s%n", name, row.get(0), row.get(1)));
        long charges = number(redis, "gateway:charges");
        long peak = peak(redis);
        System.out.println();
        boolean once =
                check(charges == ORDERS, "each order charged once: " + charges + " charges for " + ORDERS + " orders");
        boolean limited = check(peak <= 2, "gateway limit of 2 respected: peak concurrency was " + peak);
        System.out.printf("%n%s%n", once && limited ? "All checks passed." : "A check failed.");
        return once && limited ? 0 : 1;
    }

    private static boolean check(boolean passed, String text) {
        System.out.printf("  %-4s  %s%n", passed ? "ok" : "FAIL", text);
        return passed;
    }

    private static String count(StringRedisTemplate redis, String kind, String instance) {
        Object count = redis.opsForHash().get("journal:" + kind, instance);
        return count == null ? "0" : count.toString();
    }

    private static long sum(StringRedisTemplate redis, String kind) {
        return redis.opsForHash().values("journal:" + kind).stream()
                .mapToLong(each -> Long.parseLong(each.toString()))
                .sum();
    }

    private static long number(StringRedisTemplate redis, String key) {
        String value = redis.opsForValue().get(key);
        return value == null ? 0 : Long.parseLong(value);
    }

    private static long peak(StringRedisTemplate redis) {
        var highest = redis.opsForZSet().reverseRangeWithScores("gateway:peaks", 0, 0);
        if (highest == null) return 0;
        return highest.stream()
                .map(each -> each.getScore() == null ? 0.0 : each.getScore())
                .mapToLong(Double::longValue)
                .max()
                .orElse(0);
    }
}
