/** Detects Redisson's name mapper. The Spring Boot starter uses that too. Not exported. */
@NullMarked
package dev.holdfast.redis.redisson.mapping;

import org.jspecify.annotations.NullMarked;
