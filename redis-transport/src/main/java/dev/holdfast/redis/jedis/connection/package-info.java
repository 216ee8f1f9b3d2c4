/** Connections on Jedis. The command {@code holdfast} uses them too. Not exported. */
@NullMarked
package dev.holdfast.redis.jedis.connection;

import org.jspecify.annotations.NullMarked;
