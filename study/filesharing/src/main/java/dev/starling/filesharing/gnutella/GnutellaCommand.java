package dev.starling.filesharing.gnutella;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;

/** A command from the application to a servent. */
public sealed interface GnutellaCommand {
    /**
     * Searches the network for files.
     *
     * @param guid a new GUID, which the hits will carry
     * @param text the search words, at most {@link GnutellaCodec#QUERY_TEXT_BYTES_MAX} bytes and without NUL
     */
    record Search(Guid guid, Bytes text) implements GnutellaCommand {}

    /**
     * Sends a Ping to discover servents.
     *
     * @param guid a new GUID, which the Pongs will carry
     * @param ttl the number of links that the Ping may cross, capped at the configured TTL
     */
    record Discover(Guid guid, int ttl) implements GnutellaCommand {}

    /**
     * Sends a Push, which asks a firewalled servent to open a connection.
     *
     * @param servent the servent id from the QueryHit
     * @param index the index of the file
     * @param address the address to which the servent should connect
     */
    record AskPush(Guid guid, Guid servent, long index, Endpoint address) implements GnutellaCommand {}

    /**
     * Reports a new link to a peer whose role is known from the handshake. In protocol 0.6 this replaces
     * {@code LinkUp}.
     */
    record Meet(int peer, GnutellaConfig.Role role) implements GnutellaCommand {}
}
