package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.SrpConfig;
import dev.starling.core.Endpoint;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A short-lived program with a stored identity gets another port in each run. */
class RestartAtNewPortTest {
    private final Lan lan = Lan.of(1, 1, SrpConfig.DEFAULT);
    private final Lan.Node seed = lan.nodes.getFirst();
    private final Lan.Node first = lan.nodes.get(2);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_restarted_peer_replaces_its_earlier_process_at_once(boolean announced) {
        lan.run(15 * SECOND);
        if (announced) {
            first.command(new SrpCommand.Stop());
        }
        first.dead = true;
        lan.run(SECOND / 10);

        Lan.Node second = start();
        lan.run(SECOND);

        assertThat(endpointsAtSeed()).containsExactly(second.main);
    }

    @Test
    void two_live_processes_with_one_identity_do_not_take_turns() {
        lan.run(15 * SECOND);
        start();
        first.dead = false;
        lan.run(10 * SECOND);
        List<Endpoint> settled = endpointsAtSeed();
        seed.events.clear();

        lan.run(120 * SECOND);

        assertThat(endpointsAtSeed()).hasSize(1).isEqualTo(settled);
        assertThat(seed.all(SrpEvent.Disconnected.class)).isEmpty();
    }

    private Lan.Node start() {
        Lan.Node node = lan.restart(first, 9100);
        node.command(new SrpCommand.AddBootstrap(seed.main));
        node.command(new SrpCommand.AddBootstrap(lan.nodes.get(1).main));
        node.command(new SrpCommand.Join(Lan.KEYS));
        return node;
    }

    private List<Endpoint> endpointsAtSeed() {
        return seed.machine.links().stream()
                .filter(link -> link.peerId().equals(first.id()))
                .map(SrpMachine.Link::endpoint)
                .toList();
    }
}
