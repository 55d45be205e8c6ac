package dev.starling.bittorrent.swarm;

import dev.starling.bittorrent.Metainfo;
import dev.starling.core.Endpoint;

/** What a {@link TorrentMachine} tells. */
public sealed interface TorrentEvent {
    /** Peers have said what the torrent is; {@link TorrentInput.Opened} is waited for. */
    record Described(Metainfo torrent) implements TorrentEvent {}

    /** Peers have said what the torrent is, and it cannot be used: the reason, for people. */
    record Useless(String reason) implements TorrentEvent {}

    /** A piece is there, and right. */
    record Got(int piece) implements TorrentEvent {}

    /** All pieces are there. */
    record Complete() implements TorrentEvent {}

    /** A piece was wrong, and is fetched again. */
    record Wrong(int piece) implements TorrentEvent {}

    /** Somebody has given wrong pieces twice, and is not talked to any more. */
    record Banned(Endpoint peer) implements TorrentEvent {}

    /** A peer takes part in the distributed table, too. */
    record DhtNode(Endpoint at) implements TorrentEvent {}

    /**
     * How it is, once a second.
     *
     * @param peers that are connected
     * @param seeds among these who have everything
     * @param received bytes of contents
     * @param sent bytes of contents
     * @param wasted bytes among those received that were here already, not asked for, or wrong
     */
    record State(int peers, int seeds, long received, long sent, long wasted) implements TorrentEvent {}
}
