/** What a run has measured, and the pages about it: tables, plots, and the stored figures that they are written from. */
@NullMarked
package dev.holdfast.bench.report;

import org.jspecify.annotations.NullMarked;
