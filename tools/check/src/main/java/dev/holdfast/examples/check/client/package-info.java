/** A client JVM: its threads take locks, write to the resource and count, and write down what they see. */
@NullMarked
package dev.holdfast.examples.check.client;

import org.jspecify.annotations.NullMarked;
