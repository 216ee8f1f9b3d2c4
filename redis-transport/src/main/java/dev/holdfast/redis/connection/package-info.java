/**
 * Building blocks that all transports share, independent of the client library. Not exported.
 *
 * <p>A client library implements {@link dev.holdfast.redis.connection.CommandConnection} for commands, {@link
 * dev.holdfast.redis.connection.Subscriptions.Channels} for messages, and {@link
 * dev.holdfast.redis.connection.Connector}, which opens both. {@link dev.holdfast.redis.connection.ServerTransport}
 * combines the two into a transport to one server.
 *
 * <p>{@link dev.holdfast.redis.connection.PendingCommands} holds the commands in flight on one connection, and their
 * timeouts. {@link dev.holdfast.redis.connection.ReplicationWaits} runs scripts that wait for replicas, on connections of
 * their own. {@link dev.holdfast.redis.connection.MovableSubscriptions} keeps channels subscribed when the connection
 * changes. {@link dev.holdfast.redis.connection.ConnectAttempt} applies one timeout to all steps of connecting, and {@link
 * dev.holdfast.redis.connection.ServerProbe} finds out a server's version and mode.
 */
@NullMarked
package dev.holdfast.redis.connection;

import org.jspecify.annotations.NullMarked;
