/**
 * What tests, demos and benchmarks stand on: {@link dev.holdfast.rig.LocalRedis a Redis server}, {@link
 * dev.holdfast.rig.Cluster a cluster}, {@link dev.holdfast.rig.Sentinels a primary behind Sentinels}, {@link
 * dev.holdfast.rig.ChildJvm another JVM} and {@link dev.holdfast.rig.TcpProxy a connection that can be disturbed}.
 * Everything listens on 127.0.0.1 only, and ends with the JVM that started it, also when that is killed.
 *
 * <p>Servers throw an {@link java.io.UncheckedIOException}, whose message is for the user.
 */
@NullMarked
package dev.holdfast.rig;

import org.jspecify.annotations.NullMarked;
