/** The part of the core that the features use and applications do not. Not exported. */
@NullMarked
package dev.holdfast.counter.access;

import org.jspecify.annotations.NullMarked;
