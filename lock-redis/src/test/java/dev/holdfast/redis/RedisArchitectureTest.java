package dev.holdfast.redis;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.CacheMode;
import com.tngtech.archunit.lang.ArchRule;
import dev.holdfast.lock.architecture.OneWayToBlock;
import dev.holdfast.lock.architecture.OneWayToLog;
import dev.holdfast.lock.architecture.Packages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ArchTag("long")
@AnalyzeClasses(
        cacheMode = CacheMode.PER_CLASS,
        packages = {"dev.holdfast.redis", "dev.holdfast.lock.redis"},
        importOptions = {ImportOption.DoNotIncludeTests.class, RedisArchitectureTest.NoTestJars.class})
class RedisArchitectureTest {

    /** The test jars of the rig and of the transports have classes in these packages. */
    static final class NoTestJars implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("-tests.jar");
        }
    }

    @ArchTest
    static final ArchRule lettuceStaysInItsPackage = noClasses()
            .that()
            .resideOutsideOfPackage("..lettuce..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.lettuce..", "reactor..");

    @ArchTest
    static final ArchRule redissonStaysInItsPackage = noClasses()
            .that()
            .resideOutsideOfPackage("..redisson..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.redisson..");

    @ArchTest
    static final ArchRule jedisStaysInItsPackages = noClasses()
            .that()
            .resideOutsideOfPackage("..jedis..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("redis.clients..");

    @ArchTest
    static final ArchRule resilience4jStaysInItsPackage = noClasses()
            .that()
            .resideOutsideOfPackage("..redis.resilience4j..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.github.resilience4j..");

    @ArchTest
    static final ArchRule micrometerStaysInItsPackage = noClasses()
            .that()
            .resideOutsideOfPackage("..micrometer..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.micrometer..", "..lock.micrometer..");

    @ArchTest
    static final ArchRule nettyStaysWithThem = noClasses()
            .that()
            .resideOutsideOfPackages("..lettuce..", "..redisson..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.netty..");

    @ArchTest
    static final ArchRule scriptsDoNotKnowWhoUsesThem = noClasses()
            .that()
            .resideInAPackage("dev.holdfast.redis..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("dev.holdfast.lock.redis..");

    @ArchTest
    static final ArchRule theStoreKnowsNoTransport = classes()
            .that()
            .resideInAPackage("dev.holdfast.lock.redis")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "dev.holdfast.lock",
                    "dev.holdfast.lock.fence",
                    "dev.holdfast.lock.meeting",
                    "dev.holdfast.lock.spi",
                    "dev.holdfast.lock.internal",
                    "dev.holdfast.lock.internal.grace",
                    "dev.holdfast.lock.redis",
                    "dev.holdfast.redis",
                    "dev.holdfast.redis.internal",
                    "org.jspecify..");

    @ArchTest
    static final ArchRule noPackageCycles = Packages.withoutCycles();

    @ArchTest
    static final ArchRule loggingNeverBlocks = OneWayToLog.RULE;

    @ArchTest
    static final ArchRule threadsWaitInOneWay = OneWayToBlock.exceptFor("ReplicationWaitQueue", "LazyConnection");

    @ArchTest
    static final ArchRule noMonitors = methods().should().notHaveModifier(JavaModifier.SYNCHRONIZED);

    @ArchTest
    static final ArchRule noClockButThePort = noClasses()
            .should()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(Instant.class, "now")
            .orShould()
            .callMethod(Thread.class, "sleep", long.class);

    /** Checks what the byte code does not show: {@code synchronized} blocks, and Lua in strings. */
    @ParameterizedTest
    @ValueSource(strings = {"../redis-transport/src/main/java", "src/main/java"})
    void noSynchronizedBlocksAndNoLuaInJava(Path folder) throws IOException {
        try (Stream<Path> sources = Files.walk(folder)) {
            List<Path> files =
                    sources.filter(file -> file.toString().endsWith(".java")).toList();
            assertThat(files).hasSizeGreaterThan(10);
            for (Path file : files) {
                assertThat(Files.readString(file)).as(file.toString()).doesNotContain("redis.call", "synchronized (");
            }
        }
    }
}
