/** The DNS messages that multicast DNS uses, and their encoding (RFC 1035 §4). */
@NullMarked
package dev.starling.internal.libp2p.discovery.wire;

import org.jspecify.annotations.NullMarked;
