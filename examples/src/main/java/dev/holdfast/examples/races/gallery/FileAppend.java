package dev.holdfast.examples.races.gallery;

import dev.holdfast.lock.LockLease;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * A log file to which several processes append. A record contains its own length, so a torn record is recognised. A
 * plain file cannot refuse a late write by a holder that was paused past its lease; {@link PausedHolder} shows what
 * can.
 */
@SuppressWarnings("try") // a lease is held, not used
@Card(
        name = "file-append",
        title = "several processes append records to one file",
        trouble = "Two processes read the same file size, and write their records to the same position.",
        cure = "The lock lets one process at a time find the end of the file and write there.")
final class FileAppend implements Race {

    @Override
    public void prepare(Place here) throws IOException {
        Files.createFile(here.file("log"));
    }

    @Override
    public void naive(Place here) throws IOException, InterruptedException {
        append(here, record(here));
    }

    private static void append(Place here, ByteBuffer record) throws IOException, InterruptedException {
        try (FileChannel log = FileChannel.open(here.file("log"), StandardOpenOption.WRITE)) {
            long end = log.size();
            here.gap();
            // naive: the file may have grown meanwhile
            log.write(record, end);
        }
    }

    @Override
    public void remedy(Place here) throws IOException, InterruptedException {
        // remedy: no other process appends meanwhile
        try (LockLease lease = here.lock("log").acquire()) {
            append(here, record(here));
        }
    }

    /** Worker, thread and attempt, then a number of dots, so that records differ in length. */
    private static ByteBuffer record(Place here) {
        String dots = ".".repeat(20 + (int) (here.attempt() % 30));
        String text = here.worker() + "/" + here.thread() + "/" + here.attempt() + " " + dots + " " + dots.length();
        return ByteBuffer.wrap((text + "\n").getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public Verdict judge(Place here, Tally done) throws IOException {
        Path log = here.file("log");
        List<String> lines = Files.readAllLines(log, StandardCharsets.US_ASCII);
        long whole = lines.stream().filter(FileAppend::isWhole).distinct().count();
        long torn = lines.size() - whole;
        return Verdict.compare(done.attempts(), whole, whole + " intact records in the file, " + torn + " torn");
    }

    private static boolean isWhole(String line) {
        String[] parts = line.split(" ", -1);
        return parts.length == 3 && parts[2].equals("" + parts[1].length());
    }
}
