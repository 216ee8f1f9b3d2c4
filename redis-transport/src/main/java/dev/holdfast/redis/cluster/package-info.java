/**
 * The transport to a Redis Cluster, independent of the client library. Not exported.
 *
 * <p>Start at {@link dev.holdfast.redis.cluster.ClusterTransport}, which sends each script to the owner of its slot
 * and follows redirections. {@link dev.holdfast.redis.cluster.Node} is one server with its own connection, so that a
 * slow server does not delay commands to the others. {@link dev.holdfast.redis.cluster.TopologyRefresher} combines
 * the {@linkplain dev.holdfast.redis.cluster.NodeView views} of several nodes into one {@link
 * dev.holdfast.redis.cluster.Topology}. {@link dev.holdfast.redis.cluster.ClusterSubscriptions} receives messages
 * from one node, and moves to another when that one becomes unusable.
 */
@NullMarked
package dev.holdfast.redis.cluster;

import org.jspecify.annotations.NullMarked;
