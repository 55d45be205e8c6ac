package dev.starling.bittorrent.swarm;

import dev.starling.bittorrent.wire.WireMessage;
import dev.starling.core.Endpoint;

/** What a {@link TorrentMachine} wants done. */
public sealed interface TorrentOutput {
    record Send(int peer, WireMessage message) implements TorrentOutput {}

    /** Read a block and send it; {@link TorrentInput.Served} says when it has left. */
    record Serve(int peer, WireMessage.Block block) implements TorrentOutput {}

    /** Write a block that came. The machine keeps nothing of its bytes. */
    record Write(WireMessage.Data data) implements TorrentOutput {}

    /** All of a piece has been written: is it right? */
    record Check(int piece) implements TorrentOutput {}

    record Dial(Endpoint at) implements TorrentOutput {}

    /** End a connection. {@link TorrentInput.Unlinked} does not follow. */
    record Drop(int peer, String reason) implements TorrentOutput {}

    record Notify(TorrentEvent event) implements TorrentOutput {}
}
