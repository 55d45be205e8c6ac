/**
 * How peers behind routers reach each other: protocols of the libp2p host that both worlds give to each peer, and what a public peer
 * does for others.
 *
 * <pre>
 *   MappedPorts    asks the home's router to let strangers in                                         who wants it
 * RelayClient    dials …/p2p/RELAY/p2p-circuit, keeps reservations, takes what relays bring      every host
 *   RelayService   carries connections for those whom nobody can dial                              who offers it
 * </pre>
 */
@NullMarked
package dev.starling.reach;

import org.jspecify.annotations.NullMarked;
