package dev.starling.internal.torrent.swarm;

import dev.starling.core.Endpoint;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.torrent.wire.WireHandshake;
import dev.starling.internal.torrent.wire.WireMessage;
import java.util.BitSet;
import java.util.List;

/** An input of a {@link TorrentMachine}. Peers are identified by numbers that the driver assigns to connections. */
public sealed interface TorrentInput {
    /** A peer of this torrent has completed its handshake. */
    record Linked(int peer, Endpoint at, boolean dialed, WireHandshake theirs) implements TorrentInput {}

    record Unlinked(int peer) implements TorrentInput {}

    /** A dial has failed. */
    record NotReached(Endpoint at) implements TorrentInput {}

    record Received(int peer, WireMessage message) implements TorrentInput {}

    /** The metadata is known, so it is not requested from peers while the files are being checked. */
    record Known(Metainfo torrent) implements TorrentInput {}

    /** The metadata is known and the files are open. It is sent once. */
    record Opened(Metainfo torrent, BitSet have) implements TorrentInput {}

    /** The result of verifying a complete piece. */
    record Checked(int piece, boolean right) implements TorrentInput {}

    /** A block has been sent to a peer, or could not be read. */
    record Served(int peer, int bytes) implements TorrentInput {}

    /**
     * New peer addresses.
     *
     * @param own whether the user named them, which exempts them from the address filter
     */
    record Found(List<Endpoint> peers, boolean own) implements TorrentInput {}

    record Tick() implements TorrentInput {}
}
