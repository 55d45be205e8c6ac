/** QUIC's packet protection, key updates and tokens (RFC 9001 §5 and §6, RFC 9000 §8.1 and §10.3). */
@NullMarked
package dev.starling.internal.quic.crypto;

import org.jspecify.annotations.NullMarked;
