/** The presentation language that TLS and DTLS share. This package is not public API. */
@NullMarked
package dev.starling.secure.struct;

import org.jspecify.annotations.NullMarked;
