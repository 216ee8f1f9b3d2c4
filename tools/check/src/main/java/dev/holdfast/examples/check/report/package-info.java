/** Tells people what came of a run: a short text in the terminal, and a page to pass on. */
@NullMarked
package dev.holdfast.examples.check.report;

import org.jspecify.annotations.NullMarked;
