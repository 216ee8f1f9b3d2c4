/**
 * {@code ./demo check}: histories from real servers, and a judge. {@link dev.holdfast.examples.check.run} breaks things and {@link
 * dev.holdfast.examples.check.client} writes down what it sees, in the format of {@link dev.holdfast.examples.check.history}. {@link
 * dev.holdfast.examples.check.judge} decides from these files alone, and {@link dev.holdfast.examples.check.report} tells people.
 */
@NullMarked
package dev.holdfast.examples.check;

import org.jspecify.annotations.NullMarked;
