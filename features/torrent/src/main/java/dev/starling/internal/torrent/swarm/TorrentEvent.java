package dev.starling.internal.torrent.swarm;

import dev.starling.core.Endpoint;
import dev.starling.internal.torrent.metainfo.Metainfo;

/** An event from a {@link TorrentMachine}. */
public sealed interface TorrentEvent {
    /** The metadata has been received from peers. The machine waits for {@link TorrentInput.Opened}. */
    record Described(Metainfo torrent) implements TorrentEvent {}

    /** The metadata has been received but is invalid, for the given human-readable reason. */
    record Useless(String reason) implements TorrentEvent {}

    /** A piece has been verified. */
    record Got(int piece) implements TorrentEvent {}

    /** All wanted pieces are present. */
    record Complete() implements TorrentEvent {}

    /** A piece failed verification and will be downloaded again. */
    record Wrong(int piece) implements TorrentEvent {}

    /** A peer was banned after two corrupt pieces. */
    record Banned(Endpoint peer) implements TorrentEvent {}

    /** A peer has advertised its DHT port. */
    record DhtNode(Endpoint at) implements TorrentEvent {}

    /**
     * The statistics, emitted once per second.
     *
     * @param peers the connected peers
     * @param seeds the seeders among them
     * @param received the payload bytes downloaded
     * @param sent the payload bytes uploaded
     * @param wasted the downloaded bytes that were duplicate, unrequested or corrupt
     */
    record State(int peers, int seeds, long received, long sent, long wasted) implements TorrentEvent {}
}
