/**
 * Judges histories. It believes neither clients nor servers, only that the processes of one machine share a clock. {@link
 * dev.holdfast.examples.check.judge.Judge} runs one class for each {@link dev.holdfast.examples.check.judge.Check}.
 *
 * <p>Nothing has an exact time: a lock was granted somewhere between the question and the answer. So each check compares only
 * what is certain, and reports only what cannot be explained by another order of events.
 */
@NullMarked
package dev.holdfast.examples.check.judge;

import org.jspecify.annotations.NullMarked;
