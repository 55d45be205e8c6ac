package dev.starling.gnutella.handshake;

import dev.starling.gnutella.GnutellaConfig.Role;
import dev.starling.gnutella.head.Head;

/**
 * The result of a handshake.
 *
 * @param self the local role on this link; a peer that wanted to be an ultrapeer may have become a leaf
 * @param other the remote role
 * @param head the last header block from the remote peer
 */
public record Agreed(Role self, Role other, Head head) {}
