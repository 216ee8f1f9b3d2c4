package dev.holdfast.cli.show;

import com.google.gson.stream.JsonWriter;
import dev.holdfast.cli.text.PlainText;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.inspect.Deadlock;
import dev.holdfast.lock.inspect.Inspection;
import dev.holdfast.lock.inspect.Origin;
import dev.holdfast.lock.spi.Standing;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;

/** What programs read. Names may hold any text; the writer escapes it. */
public final class Json {

    private Json() {}

    /** Writes one value. */
    public interface Body {

        /**
         * Writes the value.
         *
         * @throws IOException never, in memory
         */
        void writeTo(JsonWriter json) throws IOException;
    }

    /** The text of one value, in one line. */
    public static String text(Body body) {
        StringWriter text = new StringWriter();
        try (JsonWriter json = new JsonWriter(text)) {
            body.writeTo(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return escaped(text.toString());
    }

    /** The writer leaves some characters as they are that a terminal obeys, or that no reader takes. */
    private static String escaped(String json) {
        StringBuilder escaped = new StringBuilder(json.length());
        json.codePoints().forEach(each -> {
            if (PlainText.isShown(each)) escaped.appendCodePoint(each);
            else for (char half : Character.toChars(each)) escaped.append(String.format("\\u%04x", (int) half));
        });
        return escaped.toString();
    }

    /** The entries as an array. */
    public static String entries(List<Entry> entries) {
        return text(json -> {
            json.beginArray();
            for (Entry entry : entries) write(json, entry);
            json.endArray();
        });
    }

    /** One entry as an object. */
    public static void write(JsonWriter json, Entry entry) throws IOException {
        json.beginObject();
        json.name("name").value(entry.name());
        json.name("kind").value(entry.kind().name());
        json.name("waiting").value(entry.waiting());
        json.name("holders").beginArray();
        for (Standing.Holder holder : entry.standing().holders()) {
            json.beginObject();
            write(json, entry.origin(holder.owner().shortClient()));
            json.name("permits").value(holder.owner().mode().weight());
            json.name("heldMillis").value(holder.held().toMillis());
            json.name("remainingMillis").value(holder.remaining().toMillis());
            json.endObject();
        }
        json.endArray();
        json.endObject();
    }

    /** The first inspection as an object. Those of other kinds with the same name are its member {@code otherKinds}. */
    public static void writeInspections(JsonWriter json, List<Inspection> inspections) throws IOException {
        Inspection inspection = inspections.get(0);
        NameKind kind = NameKind.of(inspection.subject().kind());
        json.beginObject();
        json.name("name").value(inspection.subject().name());
        json.name("kind").value(kind.name());
        if (inspection.size() > 0) json.name("size").value(inspection.size());
        json.name("holders").beginArray();
        for (Inspection.Holder holder : inspection.holders()) {
            json.beginObject();
            write(json, holder.origin());
            json.name("id").value(InspectionText.id(holder));
            json.name("side").value(holder.subject().kind().name().toLowerCase(Locale.ROOT));
            json.name("permits").value(holder.permits());
            if (holder.fencingToken().isPresent())
                // Programs that read numbers as floating point would round it.
                json.name("fencingToken")
                        .value(Long.toString(holder.fencingToken().getAsLong()));
            json.name("heldMillis").value(holder.held().toMillis());
            json.name("remainingMillis").value(holder.remaining().toMillis());
            json.endObject();
        }
        json.endArray();
        json.name("waiters").beginArray();
        for (Inspection.Waiter waiter : inspection.waiters()) {
            json.beginObject();
            write(json, waiter.origin());
            json.name("side").value(waiter.subject().kind().name().toLowerCase(Locale.ROOT));
            json.name("permits").value(waiter.permits());
            json.name("waitedMillis").value(waiter.waited().toMillis());
            json.endObject();
        }
        json.endArray();
        json.name("complete").value(inspection.complete());
        if (inspections.size() > 1) {
            json.name("otherKinds").beginArray();
            for (Inspection other : inspections.subList(1, inspections.size())) writeInspections(json, List.of(other));
            json.endArray();
        }
        json.endObject();
    }

    /** Deadlocks as an array. */
    public static void write(JsonWriter json, List<Deadlock> deadlocks) throws IOException {
        json.beginArray();
        for (Deadlock deadlock : deadlocks) {
            json.beginArray();
            for (Deadlock.Member member : deadlock.members()) {
                json.beginObject();
                write(json, member.origin());
                json.name("holds").beginArray();
                for (Subject held : member.holds()) json.value(held.name());
                json.endArray();
                json.name("waitsFor").value(member.waitsFor().name());
                json.endObject();
            }
            json.endArray();
        }
        json.endArray();
    }

    private static void write(JsonWriter json, Origin origin) throws IOException {
        json.name("client").value(origin.client());
        json.name("application").value(origin.application().orElse(null));
        json.name("host").value(origin.host().orElse(null));
        json.name("pid")
                .value(origin.process().isPresent() ? (Long) origin.process().getAsLong() : null);
        json.name("thread").value(origin.thread().orElse(null));
    }
}
