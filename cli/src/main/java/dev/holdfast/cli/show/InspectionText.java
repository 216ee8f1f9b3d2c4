package dev.holdfast.cli.show;

import dev.holdfast.cli.text.Durations;
import dev.holdfast.cli.text.PlainText;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.inspect.Inspection;
import dev.holdfast.lock.spi.Kind;
import java.util.ArrayList;
import java.util.List;

/** An inspection for people. */
public final class InspectionText {

    private InspectionText() {}

    /** Returns a heading, and a line for each holder and each waiter; safe for a terminal. */
    public static List<String> lines(Inspection inspection) {
        Subject subject = inspection.subject();
        List<String> lines = new ArrayList<>();
        lines.add((NameKind.of(subject.kind()) == NameKind.rw ? "read/write lock '" + subject.name() + "'" : subject)
                + (inspection.size() > 0 ? ", " + permits(inspection.size()) : "")
                + (inspection.isHeld() ? "" : ", held by nobody")
                + (inspection.complete() ? "" : ", list incomplete"));
        for (Inspection.Holder holder : inspection.holders()) lines.add("  held by " + describe(holder));
        for (Inspection.Waiter waiter : inspection.waiters())
            lines.add("  awaited by " + waiter.origin() + share(waiter.subject().kind(), waiter.permits()) + ", for "
                    + Durations.text(waiter.waited()));
        return lines.stream().map(PlainText::of).toList();
    }

    /** Describes a holder in one line; safe for a terminal. */
    public static String describe(Inspection.Holder holder) {
        return PlainText.of(holder.origin() + share(holder.subject().kind(), holder.permits())
                + (holder.fencingToken().isPresent()
                        ? ", token " + holder.fencingToken().getAsLong()
                        : "")
                // The store does not always know it.
                + (holder.held().isZero() ? "" : ", for " + Durations.text(holder.held()))
                + ", " + Durations.text(holder.remaining()) + " left, id " + id(holder));
    }

    /** Returns the id for {@code release --holder}: ASCII, with the number first so that it never looks like an option. */
    public static String id(Inspection.Holder holder) {
        return holder.id().replaceFirst("^(.*)…:(\\d+)$", "$2@$1");
    }

    private static String share(Kind kind, int permits) {
        return switch (kind) {
            case LOCK -> "";
            case SEMAPHORE -> ", " + permits(permits);
            case READ -> ", to read";
            case WRITE -> ", to write";
        };
    }

    private static String permits(int count) {
        return count + (count == 1 ? " permit" : " permits");
    }
}
