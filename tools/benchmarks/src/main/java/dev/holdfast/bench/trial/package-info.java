/**
 * {@link dev.holdfast.bench.trial.Works} lists what is measured. A {@link dev.holdfast.bench.trial.Trial} is what one library
 * does in one round: with several threads, several JVMs, or many held leases.
 */
@NullMarked
package dev.holdfast.bench.trial;

import org.jspecify.annotations.NullMarked;
