/** The presentation language that TLS and DTLS share. */
@NullMarked
package dev.starling.internal.libp2p.security.struct;

import org.jspecify.annotations.NullMarked;
