package dev.starling.peer.libp2p.stream;

import dev.starling.peer.flow.DatagramFrames;
import dev.starling.peer.flow.MeasuredLink;
import dev.starling.peer.link.Link;
import dev.starling.peer.protocol.HostConnection;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** A connection that passes on the optional features of its link. */
public interface LinkedConnection extends HostConnection, DatagramCarrier {
    Link link();

    @Override
    default SortedMap<String, Long> counters() {
        return MeasuredLink.countersOf(link());
    }

    @Override
    default @Nullable DatagramFrames datagramFrames() {
        return DatagramFrames.of(link());
    }
}
