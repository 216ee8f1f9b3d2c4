/** What the transports share with the stores of this library. Not exported to applications. */
@NullMarked
package dev.holdfast.redis.internal;

import org.jspecify.annotations.NullMarked;
