package dev.starling.internal.torrent.client;

import dev.starling.core.Endpoint;
import dev.starling.internal.torrent.swarm.TorrentEvent;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** Collects a torrent's progress from its initial check and its events. Thread-safe. */
final class ProgressTracker {
    private final BitSet verified = new BitSet();
    private final List<Endpoint> banned = new ArrayList<>();
    private TorrentEvent.State state = new TorrentEvent.State(0, 0, 0, 0, 0);
    private long verifiedBytes;
    private int examined;
    private int corrupt;

    synchronized void onExamined() {
        examined++;
    }

    synchronized void onVerified(int piece, int bytes) {
        verified.set(piece);
        verifiedBytes += bytes;
    }

    synchronized void onCorrupt() {
        corrupt++;
    }

    synchronized void onBanned(Endpoint peer) {
        banned.add(peer);
    }

    synchronized void onState(TorrentEvent.State latest) {
        state = latest;
    }

    synchronized BitSet verified() {
        return (BitSet) verified.clone();
    }

    synchronized Torrent.Progress snapshot(int pieces) {
        return new Torrent.Progress(
                pieces, verified.cardinality(), examined, verifiedBytes, state, corrupt, List.copyOf(banned));
    }
}
