/** QUIC's packet protection, key updates and tokens (RFC 9001 §5 and §6, RFC 9000 §8.1 and §10.3). This package is not public API. */
@NullMarked
package dev.starling.quic.crypto;

import org.jspecify.annotations.NullMarked;
