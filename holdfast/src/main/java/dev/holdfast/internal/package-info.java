/** Not exported: what the test support and the Spring starter need of this module. */
@NullMarked
package dev.holdfast.internal;

import org.jspecify.annotations.NullMarked;
