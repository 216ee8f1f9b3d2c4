package dev.holdfast.redis;

import dev.holdfast.lock.spi.Copies;
import java.util.List;

/**
 * The result of a script whose replication was waited for.
 *
 * @param answer the script's reply
 * @param reached the replication at the end of the wait
 */
public record Waited(List<String> answer, Copies reached) {}
