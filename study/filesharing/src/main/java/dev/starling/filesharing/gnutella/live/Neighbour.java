package dev.starling.filesharing.gnutella.live;

import dev.starling.core.Endpoint;
import dev.starling.filesharing.gnutella.GnutellaCodec;
import dev.starling.filesharing.gnutella.GnutellaConfig.Role;
import dev.starling.filesharing.gnutella.GnutellaMessage;
import dev.starling.filesharing.gnutella.handshake.DeflatedMessages;
import dev.starling.internal.host.runner.ByteLink;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A connection that has completed its handshake.
 *
 * @param dialed the address that was dialed, or empty for an inbound connection
 * @param deflated the compressor for outbound messages, or null
 */
record Neighbour(
        ByteLink link,
        Servent.Contact contact,
        Optional<Endpoint> dialed,
        LinkAddresses addresses,
        @Nullable DeflatedMessages deflated) {
    boolean isLeaf() {
        return contact.role() == Role.LEAF;
    }

    /** Sends a message, and returns its uncompressed size. Thread-safe. */
    int send(GnutellaMessage message) {
        byte[] bytes = GnutellaCodec.encode(addresses.outbound(message)).backingArray();
        if (deflated == null) {
            link.send(bytes);
        } else {
            synchronized (deflated) {
                link.send(deflated.deflate(bytes));
            }
        }
        return bytes.length;
    }
}
