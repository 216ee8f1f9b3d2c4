/** TLS for the command: certificates from PEM files or the JVM, and advice on failed handshakes. */
@NullMarked
package dev.holdfast.cli.tls;

import org.jspecify.annotations.NullMarked;
