package dev.starling.internal.srp;

import static dev.starling.internal.srp.Lan.MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.core.util.Precomputation;
import dev.starling.internal.srp.sending.CongestionController;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The pace and the order of many messages that are published at once. */
class PublicationBurstTest {
    private static final long SECOND = 1000 * MS;
    private static final ClusterKeys KEYS = Lan.KEYS.strict();

    private final Lan lan = new Lan(1);
    private final Lan.Node publisher = lan.node();

    private Lan.Node neighbour() {
        lan.latencyNs = MS;
        Lan.Node node = lan.node(SrpConfig.DEFAULT);
        node.command(new SrpCommand.Join(KEYS));
        publisher.command(new SrpCommand.Join(KEYS));
        publisher.command(new SrpCommand.AddBootstrap(node.main));
        node.command(new SrpCommand.AddBootstrap(publisher.main));
        lan.run(10 * SECOND);
        return node;
    }

    private void publish(Bytes message) {
        publisher.command(new SrpCommand.Publish(1, KEYS, "e", message, null, 0, false));
    }

    private void publishSixThousandPackets() {
        for (int i = 0; i < 60; i++) {
            publish(Bytes.wrap(new byte[100_000]));
        }
    }

    @Test
    void messages_keep_their_order_if_other_threads_decrypt_them_in_reverse() {
        Lan.Node reader = neighbour();
        List<Precomputation<?>> delegated = new ArrayList<>();
        reader.machine.setPrecomputer(work -> {
            work.setDelegated(true);
            delegated.add(work);
        });
        List<String> texts = IntStream.range(0, 20).mapToObj(Integer::toString).toList();
        texts.forEach(text -> publish(Bytes.utf8(text)));
        lan.run(SECOND);
        for (Precomputation<?> work : delegated.reversed()) {
            assertThat(reader.delivered()).isEmpty();
            assertThat(reader.machine.deadlineNs()).isGreaterThan(lan.nowNs());
            work.get();
            work.setDelegated(false);
            reader.command(new SrpCommand.Precomputed());
        }
        assertThat(reader.delivered()).isEqualTo(texts);
    }

    @Test
    @Tag("large")
    void a_neighbour_that_keeps_up_gets_several_times_the_base_rate() {
        Lan.Node reader = neighbour();
        publishSixThousandPackets();
        lan.run(600 * MS);
        assertThat(reader.delivered()).hasSize(60);
        assertThat(reader.machine.counters()).doesNotContainKey("rejected." + SrpRejection.RATE.code());
    }

    @Test
    @Tag("large")
    void a_fast_neighbour_does_not_make_the_publisher_overrun_one_that_handles_the_base_rate() {
        neighbour();
        Lan.Node slow = neighbour();
        long[] freeNs = {0};
        lan.weather = (source, target) -> {
            if (!target.equals(slow.main) || !source.equals(publisher.main)) {
                return List.of(MS);
            }
            freeNs[0] = Math.max(freeNs[0], lan.nowNs()) + SECOND / (CongestionController.BASE_RATE * 3 / 2);
            return List.of(freeNs[0] - lan.nowNs() + MS);
        };
        publishSixThousandPackets();
        lan.run(4 * SECOND);
        assertThat(slow.delivered()).hasSize(60);
        assertThat(publisher.machine.counters()).doesNotContainKey("rejected." + SrpRejection.QUEUE_FULL.code());
    }
}
