package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.rendezvous.RendezvousCodec;
import dev.starling.internal.libp2p.rendezvous.RendezvousMessage;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.topics.Discovery;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A step of topic discovery that has failed is repeated at the next lookup. */
class TopicDiscoveryRetryTest {
    private final SimulatedWorld world = SimulatedWorld.seeded(3);

    @AfterEach
    void close() {
        world.close();
    }

    private Peer open() {
        return world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
    }

    @Test
    void a_registration_whose_stream_fails_is_repeated() {
        Peer point = open();
        AtomicInteger registrations = new AtomicInteger();
        point.handle(RendezvousCodec.PROTOCOL, stream -> {
            // The length prefix has one or two bytes.
            int first = stream.readExactly(1)[0];
            int length = first >= 0 ? first : (first & 0x7f) | (stream.readExactly(1)[0] << 7);
            if (RendezvousCodec.decode(Bytes.wrap(stream.readExactly(length))) instanceof RendezvousMessage.Register) {
                registrations.incrementAndGet();
            }
            stream.reset();
        });
        Peer peer = open();
        peer.connect(point.addresses().getFirst(), Duration.ofSeconds(5));
        // A change of the peer's addresses would also cause a registration.
        world.run(Duration.ofSeconds(10));

        Gossip.on(peer).topic("chess");
        world.run(Duration.ofSeconds(10));

        assertThat(registrations).as("at the lookups after 0, 1, 3 and 7 s").hasValue(4);
    }

    @Test
    void a_topic_without_neighbours_dials_the_peers_of_the_previous_lookup_again() {
        Peer other = open();
        Gossip.on(other).topic("chess");
        Peer peer = open();
        AtomicBoolean reported = new AtomicBoolean();
        Gossip.on(peer).discovery(new Discovery() {
            @Override
            public void discover(String name, Consumer<? super PeerId> found) {
                if (!reported.getAndSet(true)) {
                    found.accept(other.peerId());
                }
            }

            @Override
            public void leave(String name) {}
        });
        Topic topic = Gossip.on(peer).topic("chess");
        // The first dial fails, because no address is known yet.
        assertThat(topic.awaitPeers(1, Duration.ofMillis(500))).isFalse();

        ProtocolHost host = ProtocolHost.of(peer);
        host.withPeerBook(book -> book.learned(
                other.peerId(),
                other.addresses(),
                Optional.empty(),
                host.eventLoop().nowNs()));

        assertThat(topic.awaitPeers(1, Duration.ofSeconds(10))).isTrue();
    }
}
