package dev.holdfast.rig;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import java.util.Optional;
import java.util.stream.Stream;

/** Messages between JVMs. Each is a record, and a line: its name, a space, and itself as JSON. */
final class Messages {

    private static final Gson GSON = new Gson();

    private Messages() {}

    /** The line for a message, without its end. */
    static String line(Record message) {
        return message.getClass().getSimpleName() + ' ' + GSON.toJson(message);
    }

    /**
     * The message of a line; empty if it is none of this type, or cut off because its sender was killed.
     *
     * @param type a record, or a sealed interface of records
     */
    static <T> Optional<T> read(Class<T> type, String line) {
        Stream<Class<?>> types = type.isSealed() ? Stream.of(type.getPermittedSubclasses()) : Stream.of(type);
        Optional<Class<?>> named = types.filter(message -> line.startsWith(message.getSimpleName() + ' '))
                .findFirst();
        if (named.isEmpty()) return Optional.empty();
        try {
            return Optional.ofNullable(type.cast(GSON.fromJson(line.substring(line.indexOf(' ')), named.get())));
        } catch (JsonParseException cut) {
            return Optional.empty();
        }
    }
}
