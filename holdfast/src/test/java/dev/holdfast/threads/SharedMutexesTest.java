package dev.holdfast.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Lists each place where the library creates a mutex of the JDK. A virtual thread can unmount at such a mutex, and whoever waits
 * behind it then waits for a carrier too. {@link CarrierAuditTest} also finds the mutexes of other libraries, but only those
 * that its calls reach.
 */
class SharedMutexesTest {

    private static final List<String> MODULES =
            List.of("lock-core", "redis-transport", "lock-redis", "counters", "holdfast");

    /** The constructors and factory methods of objects with a mutex. */
    private static final Pattern CREATES_A_MUTEX = Pattern.compile("java/.*/("
            + "(Reentrant\\w*Lock|StampedLock|ConcurrentHashMap|CopyOnWrite\\w+|\\w+Blocking(Queue|Deque)|DelayQueue"
            + "|\\w*ThreadPoolExecutor|SecureRandom|Hashtable|Vector|Timer)\\.(<init>|newKeySet|getInstance\\w*)"
            + "|Collections\\.synchronized\\w+|Executors\\.new\\w+|UUID\\.randomUUID)");

    private static final List<String> REVIEWED = List.of(
            // A virtual thread polls or is pinned at these.
            "CallbackExecutors: LinkedBlockingQueue",
            "CallbackExecutors: ThreadPoolExecutor",
            "LocalResource: StampedLock",
            "Mutex: ReentrantLock",
            "PinnedMap: ConcurrentHashMap",
            "SystemRandom: SecureRandom",
            "SystemTimeSource: ScheduledThreadPoolExecutor",
            // Shut down, so it rejects each task without a mutex.
            "CallerContext: ThreadPoolExecutor",
            // Held while a connection or subscription opens or closes, which no renewal or reply waits for.
            "ClusterSubscriptions: ReentrantLock",
            "JedisChannels: ReentrantLock",
            "LateMeetings: ReentrantLock",
            "Member: ReentrantLock",
            "MovableSubscriptions: ReentrantLock",
            "SharedEventLoop: ReentrantLock",
            "Subscriptions: ReentrantLock",
            // Changed only then too, and read without a mutex.
            "Activity: CopyOnWriteArrayList",
            "ChannelSubscription: CopyOnWriteArrayList",
            "CheckedPubSub: CopyOnWriteArrayList",
            "JedisChannels: CopyOnWriteArrayList",
            "LettuceChannels: CopyOnWriteArrayList",
            "MovableSubscriptions: CopyOnWriteArrayList",
            "OccupancySnapshot: CopyOnWriteArrayList",
            "Reconnects: CopyOnWriteArrayList",
            "ServerProbe: CopyOnWriteArrayList",
            "ServerProbes: CopyOnWriteArrayList",
            // Changed while the application's registry creates meters, which the timer and the event loops never do.
            "FenceMeters: ConcurrentHashMap",
            "NameGroups: ConcurrentHashMap",
            // Only the application's threads take these.
            "InMemoryFenceGate: ConcurrentHashMap",
            "InMemoryFenceGate: ReentrantLock",
            "OccupancySnapshot: ReentrantLock",
            "Part: ReentrantLock",
            "SagaRunner: ConcurrentHashMap");

    @Test
    void eachMutexOfTheJdkIsReviewed() throws IOException {
        Set<String> found = new TreeSet<>();
        for (String module : MODULES) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "target", "classes"))) {
                for (Path file :
                        files.filter(each -> each.toString().endsWith(".class")).toList()) {
                    String outermost = file.getFileName().toString().replaceFirst("[$.].*", "");
                    for (String kind : mutexesOf(ClassFile.of().parse(file))) found.add(outermost + ": " + kind);
                }
            }
        }
        assertThat(found)
                .as("use Mutex, PinnedMap or SystemRandom, or list the place with the reason why it delays no renewal")
                .containsExactlyInAnyOrderElementsOf(REVIEWED);
    }

    private static List<String> mutexesOf(ClassModel type) {
        List<String> kinds = new ArrayList<>();
        for (MethodModel method : type.methods()) {
            if (method.flags().has(AccessFlag.SYNCHRONIZED)) kinds.add("synchronized");
            for (CodeElement element : method.code().map(CodeModel::elementList).orElse(List.of())) {
                if (element instanceof MonitorInstruction) kinds.add("synchronized");
                if (element instanceof InvokeInstruction call) {
                    Matcher creation = CREATES_A_MUTEX.matcher(call.owner().asInternalName() + "." + call.name());
                    if (creation.matches()) kinds.add(creation.group(1).replace(".<init>", ""));
                }
            }
        }
        return kinds;
    }
}
