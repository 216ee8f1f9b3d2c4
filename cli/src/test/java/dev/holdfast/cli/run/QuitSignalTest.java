package dev.holdfast.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuitSignalTest {

    @Test
    void theArgumentsOfTheCommandAreNoThreadDump(@TempDir Path directory) throws IOException, InterruptedException {
        Path printed = Files.writeString(directory.resolve("printed"), """
                <command>
                holdfast.jar run job -- echo
                &lt;tty&gt;
                Full thread dump of my own
                </command>
                <tty>
                <writer thread='1'/>
                2026-12-23 18:46:42
                Full thread dump OpenJDK 64-Bit Server VM (17.0.15 mixed mode, sharing):
                "main" #1 prio=5
                """);
        BlockingQueue<Thread> calls = new LinkedBlockingQueue<>();
        Thread reader = QuitSignal.handle(printed, () -> calls.add(Thread.currentThread()));
        // It sleeps at the end of the file only.
        await().until(() -> reader.getState() == Thread.State.TIMED_WAITING);
        reader.interrupt();
        reader.join();
        assertThat(calls).containsExactly(reader);
    }
}
