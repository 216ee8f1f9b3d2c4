/** Starts servers and clients, breaks them by plan, and writes down when. */
@NullMarked
package dev.holdfast.examples.check.run;

import org.jspecify.annotations.NullMarked;
