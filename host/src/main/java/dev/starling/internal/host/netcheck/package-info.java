/** Probes the local network (its NAT, port mapping, and STUN and TURN servers) and its access to an IPFS network. */
@NullMarked
package dev.starling.internal.host.netcheck;

import org.jspecify.annotations.NullMarked;
