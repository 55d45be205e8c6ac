package dev.starling.topics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.libp2p.gossipsub.GossipOutput.Weight;
import dev.starling.internal.libp2p.gossipsub.GossipVersion;
import dev.starling.peer.protocol.LinkLoop;
import java.lang.reflect.Proxy;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OutboundStreamTest {
    /** Returns an object whose methods return the given values, or else null. */
    private static <T> T stub(Class<T> type, Map<String, Object> results) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> results.get(method.getName())));
    }

    /** Returns a stream on a connection that takes no data. */
    private static OutboundStream stalledStream() {
        LinkLoop loop = stub(LinkLoop.class, Map.of("nowNs", 0L));
        return new OutboundStream(
                stub(InternalConnection.class, Map.of("loop", loop)),
                GossipVersion.newestFirst().getFirst(),
                stub(OutboundStream.Listener.class, Map.of()));
    }

    @Test
    void an_unconfirmed_message_follows_each_replacement_of_its_stream() {
        OutboundStream stream = stalledStream();
        stream.send(Bytes.utf8("message"), Weight.MESSAGE);
        for (int move = 0; move < 3; move++) {
            OutboundStream successor = stalledStream();
            stream.moveTo(successor);
            assertThat(stream.hasUnconfirmed()).isFalse();
            assertThat(successor.hasUnconfirmed()).isTrue();
            stream = successor;
        }
    }
}
