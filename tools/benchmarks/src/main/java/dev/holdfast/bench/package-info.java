/**
 * The benchmarks of {@code ./demo bench}, which compare Holdfast with other libraries. A {@link
 * dev.holdfast.bench.subject.Library} is one connected client. In a {@link dev.holdfast.bench.trial.Work} several of them
 * take turns at the same {@link dev.holdfast.bench.trial.Trial}, and expectations say what the result should be. {@code
 * dev.holdfast.bench.report} has the figures and writes the pages.
 */
@NullMarked
package dev.holdfast.bench;

import org.jspecify.annotations.NullMarked;
