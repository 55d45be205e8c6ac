/** The encodings of QUIC version 1 (RFC 9000 §16 to §20). This package is not public API. */
@NullMarked
package dev.starling.quic.wire;

import org.jspecify.annotations.NullMarked;
