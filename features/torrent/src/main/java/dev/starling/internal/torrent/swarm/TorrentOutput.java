package dev.starling.internal.torrent.swarm;

import dev.starling.core.Endpoint;
import dev.starling.internal.torrent.wire.WireMessage;

/** An output of a {@link TorrentMachine}. */
public sealed interface TorrentOutput {
    record Send(int peer, WireMessage message) implements TorrentOutput {}

    /** Read a block and send it. The driver responds with {@link TorrentInput.Served}. */
    record Serve(int peer, WireMessage.Block block) implements TorrentOutput {}

    /** Write a received block. The machine does not retain its bytes. */
    record Write(WireMessage.Data data) implements TorrentOutput {}

    /** Verify a piece whose blocks have all been written. */
    record Check(int piece) implements TorrentOutput {}

    record Dial(Endpoint at) implements TorrentOutput {}

    /** Close a connection. The driver does not respond with {@link TorrentInput.Unlinked}. */
    record Drop(int peer, String reason) implements TorrentOutput {}

    record Notify(TorrentEvent event) implements TorrentOutput {}
}
