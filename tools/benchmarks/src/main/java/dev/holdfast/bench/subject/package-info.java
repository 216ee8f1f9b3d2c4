/**
 * The measured libraries, each reduced to the few operations that the benchmarks need. Only this package knows how each
 * library is used.
 */
@NullMarked
package dev.holdfast.bench.subject;

import org.jspecify.annotations.NullMarked;
