package dev.starling.bittorrent.swarm;

import dev.starling.bittorrent.Metainfo;
import dev.starling.bittorrent.wire.WireHandshake;
import dev.starling.bittorrent.wire.WireMessage;
import dev.starling.core.Endpoint;
import java.util.BitSet;
import java.util.List;

/** What comes into a {@link TorrentMachine}. Peers are known by numbers that the world gives each connection. */
public sealed interface TorrentInput {
    /** A peer that speaks of this torrent; handshakes are done. */
    record Linked(int peer, Endpoint at, boolean dialed, WireHandshake theirs) implements TorrentInput {}

    record Unlinked(int peer) implements TorrentInput {}

    /** An attempt to connect came to nothing. */
    record NotReached(Endpoint at) implements TorrentInput {}

    record Received(int peer, WireMessage message) implements TorrentInput {}

    /** The torrent is known, so that nobody is asked for it while its files are looked at. */
    record Known(Metainfo torrent) implements TorrentInput {}

    /** The torrent is known and its files are open. Once. */
    record Opened(Metainfo torrent, BitSet have) implements TorrentInput {}

    /** Whether a piece that is there as a whole is the right one. */
    record Checked(int piece, boolean right) implements TorrentInput {}

    /** A block has left to a peer, or could not be read. */
    record Served(int peer, int bytes) implements TorrentInput {}

    /**
     * Addresses of peers.
     *
     * @param own whether the user has named them: they may be anywhere
     */
    record Found(List<Endpoint> peers, boolean own) implements TorrentInput {}

    record Tick() implements TorrentInput {}
}
