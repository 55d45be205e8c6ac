/** The encodings of QUIC version 1 (RFC 9000 §16 to §20). */
@NullMarked
package dev.starling.internal.quic.wire;

import org.jspecify.annotations.NullMarked;
