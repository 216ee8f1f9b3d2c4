/** Not API: what the packages of this module share. */
@NullMarked
package dev.holdfast.spring.internal;

import org.jspecify.annotations.NullMarked;
