/**
 * Micrometer metrics of the commands and messages of a transport: {@link
 * dev.holdfast.redis.micrometer.MeteredTransport}. Optional, as Micrometer is.
 */
@NullMarked
package dev.holdfast.redis.micrometer;

import org.jspecify.annotations.NullMarked;
