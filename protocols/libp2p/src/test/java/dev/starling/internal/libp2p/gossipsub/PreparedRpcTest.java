package dev.starling.internal.libp2p.gossipsub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.core.util.Precomputation;
import dev.starling.internal.libp2p.gossipsub.GossipNet.Node;
import dev.starling.libp2p.GossipMessage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifying a signature ahead of its turn changes no result. */
class PreparedRpcTest {
    private final GossipNet net = new GossipNet(1);
    private final Node author = net.node();
    private final Node relay = net.node();
    private final Node reader = net.node();
    private final List<Precomputation<?>> offered = new ArrayList<>();
    private final GossipMessage genuine = author.machine
            .number(GossipNet.TOPIC, Bytes.utf8("genuine"), author.epochMs())
            .get();

    @BeforeEach
    void connect() {
        reader.join();
        net.link(author, reader);
        net.link(relay, reader);
        net.run(GossipNet.SECOND);
    }

    private PreparedRpc prepare(Node from, GossipMessage message) {
        return reader.machine.prepare(from.id, GossipNet.unframed(Frames.of(message)), offered::add);
    }

    private List<String> receive(PreparedRpc... rpcs) {
        for (PreparedRpc rpc : rpcs) {
            reader.machine.receive(rpc, reader);
        }
        return reader.outputs(GossipOutput.Delivered.class).stream()
                .map(one -> one.message().content().text())
                .toList();
    }

    @Test
    void the_copies_of_a_message_share_one_verification_and_a_later_copy_needs_none() {
        PreparedRpc first = prepare(author, genuine);
        PreparedRpc second = prepare(relay, genuine);
        offered.getFirst().setDelegated(true);
        assertThat(List.of(first, second)).allMatch(PreparedRpc::isDelegated);
        assertThat(receive(second, first)).containsExactly("genuine");
        assertThat(receive(prepare(relay, genuine))).containsExactly("genuine");
        assertThat(offered).singleElement().matches(Precomputation::isDone);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_forgery_and_the_genuine_message_with_its_id_never_share_a_result(boolean forgeryIsPreparedFirst) {
        GossipMessage forged = GossipMessages.signed(
                GossipNet.TOPIC,
                Bytes.utf8("forged"),
                genuine.from(),
                genuine.sequenceNumber(),
                genuine.signature(),
                genuine.key());
        PreparedRpc first = prepare(relay, forgeryIsPreparedFirst ? forged : genuine);
        PreparedRpc second = prepare(author, forgeryIsPreparedFirst ? genuine : forged);
        offered.forEach(Precomputation::get);
        assertThat(receive(second, first)).containsExactly("genuine");
    }

    @Test
    void a_message_of_another_topic_is_not_verified() {
        assertThat(receive(prepare(
                        author,
                        author.machine
                                .number("other", Bytes.EMPTY, author.epochMs())
                                .get())))
                .isEmpty();
        assertThat(offered).isEmpty();
    }
}
