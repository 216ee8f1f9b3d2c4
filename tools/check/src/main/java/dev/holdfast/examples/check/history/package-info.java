/** The format of the histories, and how they are written and read. Nothing here judges. */
@NullMarked
package dev.holdfast.examples.check.history;

import org.jspecify.annotations.NullMarked;
