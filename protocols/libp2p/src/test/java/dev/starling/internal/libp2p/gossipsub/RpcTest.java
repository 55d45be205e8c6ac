package dev.starling.internal.libp2p.gossipsub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.GossipConfig;
import dev.starling.core.Bytes;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What stands on the wire. */
class RpcTest {
    private static final GossipConfig.Limits LIMITS = GossipConfig.Limits.DEFAULT;

    private static Rpc read(Bytes frame) {
        return RpcReader.read(GossipNet.unframed(frame), LIMITS);
    }

    /** By the field numbers of rpc.proto: subscription {1, 2}, control 3, graft 3, prune 4. */
    @Test
    void control_messages_are_written_as_the_specification_has_them() {
        PendingControl unsaid = new PendingControl();
        unsaid.subscription("a", true);
        unsaid.graft("a");
        unsaid.prune("b", List.of(), 60);

        assertThat(unsaid.takeEssential(1000))
                .containsExactly(
                        Bytes.fromHex("15" + "0a0508011201" + "61" + "1a0c" + "1a030a0161" + "22050a0162" + "183c"));
        assertThat(unsaid.isEmpty()).isTrue();
    }

    @Test
    void what_is_written_is_read() {
        PendingControl unsaid = new PendingControl();
        unsaid.subscription("a", true);
        unsaid.subscription("b", false);
        unsaid.graft("a");
        unsaid.prune("b", List.of(new Rpc.PeerInfo(Bytes.of((byte) 7), Bytes.utf8("record"))), 3600);
        unsaid.testExtension();
        unsaid.ihave("a", List.of(Bytes.utf8("one"), Bytes.utf8("two")), 1000);
        unsaid.iwant(List.of(Bytes.utf8("three")), 1000);

        Rpc firm = read(unsaid.takeEssential(1000).getFirst());
        Rpc gossip = read(unsaid.takeGossip(1000).getFirst());

        assertThat(firm.subscriptions())
                .containsExactly(new Rpc.Subscription("a", true), new Rpc.Subscription("b", false));
        assertThat(firm.grafts()).containsExactly("a");
        assertThat(firm.prunes())
                .containsExactly(
                        new Rpc.Prune("b", List.of(new Rpc.PeerInfo(Bytes.of((byte) 7), Bytes.utf8("record"))), 3600));
        assertThat(firm.testExtension()).isTrue();
        assertThat(gossip.ihaves()).containsExactly(new Rpc.IHave("a", List.of(Bytes.utf8("one"), Bytes.utf8("two"))));
        assertThat(gossip.iwantIds()).containsExactly(Bytes.utf8("three"));
        assertThat(read(PendingControl.idontwant(Bytes.utf8("four"))).idontwantIds())
                .containsExactly(Bytes.utf8("four"));
    }

    @Test
    void much_gossip_is_cut_into_frames_that_everybody_takes() {
        List<Bytes> ids = IntStream.range(0, 5000)
                .mapToObj(i -> Bytes.utf8("x".repeat(40) + i))
                .toList();
        PendingControl unsaid = new PendingControl();
        unsaid.ihave("a", ids, LIMITS.controlBytes());

        List<Bytes> frames = unsaid.takeGossip(LIMITS.controlBytes());

        assertThat(frames)
                .hasSizeGreaterThan(10)
                .allSatisfy(frame -> assertThat(frame.length()).isLessThan(LIMITS.controlBytes() + 100));
        assertThat(frames.stream()
                        .flatMap(frame -> read(frame).ihaves().stream())
                        .flatMap(one -> one.ids().stream()))
                .containsExactlyElementsOf(ids);
    }

    @Test
    void beyond_the_limits_entries_are_left_out_and_counted_and_the_rest_is_read() {
        ProtoWriter ids = new ProtoWriter();
        IntStream.range(0, 600).forEach(i -> ids.bytes(1, Bytes.utf8("id" + i)));
        Bytes rpc = new ProtoWriter()
                .message(3, new ProtoWriter().message(5, ids))
                .message(1, new ProtoWriter().bool(1, true).text(2, "t".repeat(2000)))
                .message(1, new ProtoWriter().bool(1, true).text(2, "a"))
                .toBytes();

        Rpc read = RpcReader.read(rpc, LIMITS);

        assertThat(read.idontwantIds()).hasSize(512);
        assertThat(read.subscriptions()).containsExactly(new Rpc.Subscription("a", true));
        assertThat(read.dropped()).isEqualTo(600 - 512 + 1);
    }

    @Test
    void what_is_unknown_is_passed_over_and_what_is_no_message_refused() {
        Bytes future = new ProtoWriter()
                .text(77, "?")
                .message(10, new ProtoWriter().text(1, "a"))
                .toBytes();

        assertThat(RpcReader.read(future, LIMITS).dropped()).isZero();
        assertThatThrownBy(() -> RpcReader.read(Bytes.fromHex("0aff"), LIMITS))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
