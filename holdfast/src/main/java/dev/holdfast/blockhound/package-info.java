/** The integration that BlockHound loads as a service. Not part of the API. */
@NullMarked
package dev.holdfast.blockhound;

import org.jspecify.annotations.NullMarked;
