package dev.starling.documents;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.document.Document;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.sim.SimulatedWorld;
import dev.starling.topics.Gossip;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A neighbour that speaks only the first synchronization protocol, as earlier releases do. */
class LegacyProtocolTest {
    private static final int FRAME_BYTES_MAX = 1 << 20;

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Peer current = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
    private final Peer earlier = world.peer(options -> options.srp(false));
    private final OpenDocument document = Documents.on(current).open("plan", "secret");
    private final DocumentKeys keys = DocumentKeys.of(ProtocolHost.of(earlier).eventLoop(), "plan", "secret");
    private final Document replica = new Document(1);
    private final SplittableRandom random = new SplittableRandom(1);

    @BeforeEach
    void edit() {
        document.edit(open -> open.map("map").set("current", true));
        replica.map("map").set("earlier", true);
        earlier.connect(current.addresses(), ofSeconds(10));
    }

    @AfterEach
    void close() {
        world.close();
    }

    private void assertMerged() {
        int entries = document.withLock(open -> open.map("map").size());
        assertThat(entries).isEqualTo(2);
        assertThat(replica.map("map").size()).isEqualTo(2);
    }

    @Test
    void a_peer_falls_back_to_it() {
        earlier.handle(Documents.PROTOCOL, stream -> {
            assertThat(stream.readExactly(DocumentKeys.ID_BYTES))
                    .isEqualTo(keys.id().toArray());
            keys.writeFrame(stream, replica.encodeDiff(keys.readFrame(stream, FRAME_BYTES_MAX)), random);
            keys.writeFrame(stream, replica.stateVector(), random);
            replica.apply(keys.readFrame(stream, FRAME_BYTES_MAX));
        });
        Gossip.on(earlier).topic(keys.topic());

        assertThat(document.awaitSynced(ofSeconds(10))).isTrue();
        assertMerged();
    }

    @Test
    void a_peer_still_serves_it() {
        try (Stream stream = earlier.open(current.peerId(), Documents.PROTOCOL)) {
            stream.write(keys.id().toArray());
            keys.writeFrame(stream, replica.stateVector(), random);
            replica.apply(keys.readFrame(stream, FRAME_BYTES_MAX));
            keys.writeFrame(stream, replica.encodeDiff(keys.readFrame(stream, FRAME_BYTES_MAX)), random);
            stream.closeWrite();
            assertThat(stream.read()).isEmpty();
        }
        assertMerged();
    }
}
