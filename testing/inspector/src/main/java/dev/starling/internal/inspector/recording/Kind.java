package dev.starling.internal.inspector.recording;

import dev.starling.core.Bytes;
import java.util.List;

/**
 * The protocol, topic or group of a message.
 *
 * @param background whether Starling runs it to maintain the network, so that the page hides it at first
 */
record Kind(String name, boolean background) {
    static final Kind DIAL = new Kind("dial", true);

    /** The streams of gossipsub are listed because the messages that they carry are shown under their topics. */
    private static final List<String> BACKGROUND = List.of(
            "/ipfs/id/",
            "/ipfs/ping/",
            "/libp2p/",
            "/meshsub/",
            "/floodsub/",
            "/rendezvous/",
            "/webrtc-signaling/",
            "/starling/instance/",
            "/starling/mapped/",
            "/starling/path/",
            "/starling/pulse/",
            "/starling/return/",
            "/starling/witness/",
            "/starling/services/");

    static Kind ofProtocol(String id) {
        return new Kind(
                Texts.name(id), id.endsWith("/kad/1.0.0") || BACKGROUND.stream().anyMatch(id::startsWith));
    }

    static Kind ofTopic(String name) {
        return new Kind("topic " + Texts.name(name), false);
    }

    /** A peer knows a group only by its keys, not by the name from which they were derived. */
    static Kind ofGroup(Bytes subclusterId) {
        return new Kind(String.format("group %.6s", subclusterId.hex()), false);
    }
}
