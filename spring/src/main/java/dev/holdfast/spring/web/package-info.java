/** Holdfast in web applications: {@link dev.holdfast.spring.Idempotent}, and the statuses of rate limits. */
@NullMarked
package dev.holdfast.spring.web;

import org.jspecify.annotations.NullMarked;
