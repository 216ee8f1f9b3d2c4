/** Shared by the packages of this module. Not API: it may change in any release. */
@NullMarked
package dev.holdfast.spring.internal;

import org.jspecify.annotations.NullMarked;
