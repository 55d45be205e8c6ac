/** QUIC's acknowledgments, loss detection, congestion control and MTU discovery (RFC 9002, RFC 9000 §13 and §14). */
@NullMarked
package dev.starling.internal.quic.recovery;

import org.jspecify.annotations.NullMarked;
