package dev.holdfast.rig;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * A wall clock that can be set, for one or more servers. They run with a shim in front of their libc, which is compiled
 * here. Their other clocks, and those of other processes, are not affected.
 */
public final class ServerClock {

    private final Path program;
    private final Map<String, String> environment;
    private final MappedByteBuffer offset;

    private ServerClock(Path program, Path shim, Path file) throws IOException {
        this.program = program;
        this.environment = Map.of("LD_PRELOAD", shim.toString(), "HOLDFAST_CLOCK", file.toString());
        try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
            offset = opened.getChannel().map(MapMode.READ_WRITE, 0, Long.BYTES);
            offset.order(ByteOrder.nativeOrder());
        }
    }

    /**
     * Makes a clock, which is right at first. Throws an {@link java.io.UncheckedIOException} with the reason if this
     * machine cannot: no C compiler, no server executable, or a statically linked one.
     */
    public static ServerClock create() {
        Path program = FoundServer.redisProgram().path();
        try {
            Path folder = ScratchFolder.create("clock");
            ServerClock clock = new ServerClock(program, Shims.compile("clock_shim", folder), folder.resolve("clock"));
            clock.checkThatItMoves();
            return clock;
        } catch (IOException e) {
            throw Trouble.of("cannot set the clock of a server: " + e.getMessage(), e);
        }
    }

    /** What a server runs in whose clock this is. */
    public Machine machine() {
        return new ServerProcess(program, environment);
    }

    /** The environment variables that give this clock to another process, such as a {@link ChildJvm}. */
    public Map<String, String> environment() {
        return environment;
    }

    /** Sets the wall clock to the right time plus {@code ahead}, which may be negative. */
    public void set(Duration ahead) {
        offset.putLong(0, ahead.toNanos() / 1000);
    }

    private void checkThatItMoves() {
        try (LocalRedis server = LocalRedis.start(this)) {
            long before = seconds(server);
            set(Duration.ofDays(1));
            boolean moves = seconds(server) - before > 80_000;
            set(Duration.ZERO);
            if (!moves) throw Trouble.of("the clock of " + program + " cannot be set: it is not linked dynamically");
        }
    }

    private static long seconds(LocalRedis server) {
        return Long.parseLong(server.command("TIME").lines().findFirst().orElseThrow());
    }
}
