/**
 * What a world and a peer need of each other. A world implements {@link dev.starling.peer.host.WorldDriver} and
 * opens a {@link dev.starling.peer.host.PeerHost} on it, which asks for the datagrams and byte streams that the peer needs.
 * Applications do not use this package.
 */
@NullMarked
package dev.starling.peer.host;

import org.jspecify.annotations.NullMarked;
