package dev.holdfast.counter.redis;

import dev.holdfast.redis.Script;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Runs a script as it is, or as part of a {@link DurableChange}. */
interface ScriptSender {

    CompletionStage<List<String>> run(Script script, List<String> keys, List<String> args);
}
