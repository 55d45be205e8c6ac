package dev.starling.filesharing.gnutella.handshake;

import dev.starling.filesharing.gnutella.GnutellaConfig.Role;
import dev.starling.internal.core.http.Head;

/**
 * The result of a handshake.
 *
 * @param self the local role on this link; a peer that wanted to be an ultrapeer may have become a leaf
 * @param other the remote role
 * @param head the last header block from the remote peer
 */
public record Agreed(Role self, Role other, Head head) {}
