package dev.holdfast.rig;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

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
            ServerClock clock = new ServerClock(program, compiledShim(folder), folder.resolve("clock"));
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

    private static Path compiledShim(Path folder) throws IOException {
        Path source = folder.resolve("clock_shim.c");
        try (InputStream in = Objects.requireNonNull(ServerClock.class.getResourceAsStream("clock_shim.c"))) {
            Files.copy(in, source);
        }
        Path shim = folder.resolve("clock_shim.so");
        Path output = folder.resolve("output");
        Process compiler = new ProcessBuilder(
                        compiler(), "-O1", "-shared", "-fPIC", "-o", shim.toString(), source.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        if (compiler.onExit().orTimeout(60, TimeUnit.SECONDS).join().exitValue() != 0)
            throw new IOException("the C compiler failed: " + Files.readString(output));
        return shim;
    }

    private static String compiler() throws IOException {
        String[] folders = System.getenv().getOrDefault("PATH", "").split(File.pathSeparator);
        return Stream.of("cc", "gcc")
                .flatMap(name -> Stream.of(folders).map(folder -> Path.of(folder, name)))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .findFirst()
                .orElseThrow(() -> new IOException("no cc or gcc is on the PATH"));
    }
}
