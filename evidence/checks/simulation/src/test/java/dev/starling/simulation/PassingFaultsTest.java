package dev.starling.simulation;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.RelayLimits;
import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.encoding.Multiaddr;
import dev.starling.net.StateFolder;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.reach.RelayService;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Single faults at chosen moments, which random schedules rarely hit. */
class PassingFaultsTest {
    private static final Duration TIMEOUT = ofSeconds(30);

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final SimulatedHost host = world.newHost("client");

    @AfterEach
    void close() {
        Baseline.close(world);
    }

    private <T> T onHost(Supplier<T> program) {
        Pending<T> result = world.pending();
        host.spawn("test", () -> {
            try {
                result.complete(program.get());
            } catch (PeerException e) {
                result.fail(e);
            }
        });
        return result.await(TIMEOUT.multipliedBy(2)).orElseThrow();
    }

    private Multiaddr server(String... security) {
        return world.peer(options -> options.srp(false)
                        .security(List.of(security))
                        .listen("/ip4/0.0.0.0/tcp/9001")
                        .protocol(new RelayService(RelayLimits.DEFAULT)))
                .addresses()
                .getFirst();
    }

    @Test
    void a_reset_at_any_step_of_a_direct_or_a_relayed_dial_only_delays_the_connection() {
        String relay = server("noise").toString();
        Peer hidden =
                world.nextNat(NatKind.SYM).peer(options -> options.srp(false).bootstrap(relay));
        assertThat(hidden.awaitReachable(TIMEOUT)).isTrue();
        for (String address : List.of(relay, relay + "/p2p-circuit/p2p/" + hidden.peerId())) {
            for (int ms = 10; ms < 700; ms += 40) {
                world.at(world.elapsed().plusMillis(ms), host::resetConnections);
                onHost(() -> {
                    try (Peer client = world.peer(options -> options.srp(false))) {
                        return client.connect(Multiaddr.parse(address), TIMEOUT);
                    }
                });
                world.run(ofSeconds(1));
            }
        }
    }

    @Test
    void a_clock_that_is_far_behind_falls_back_to_noise_and_is_named_if_the_peer_has_none() {
        Multiaddr both = server("tls", "noise");
        Multiaddr onlyTls = server("tls");
        // Starling's own certificates are valid from 1970.
        host.shiftClock(Duration.ofDays(-365 * 60));
        Peer client = onHost(() -> world.peer(options -> options.srp(false).security(List.of("tls", "noise"))));
        assertThat(client.connect(both, TIMEOUT).security()).isEqualTo("/noise");
        assertThatThrownBy(() -> client.connect(onlyTls, TIMEOUT))
                .hasMessageContaining("this machine's clock")
                .isInstanceOfSatisfying(
                        PeerException.class,
                        failure -> assertThat(failure.subcode()).contains("tls-failed"));
    }

    private Documents documents() {
        StateFolder folder = StateFolder.open(host.folder(), warning -> {});
        return Documents.on(world.peer(options -> options.srp(false).store(folder.store())))
                .onProblem(problem -> {});
    }

    private static String text(OpenDocument notes) {
        return notes.withLock(document -> document.text("text").toString());
    }

    private static OpenDocument write(Documents documents, String word) {
        OpenDocument notes = documents.open("notes", "secret");
        notes.edit(document -> document.text("text").insert(0, word));
        return notes;
    }

    @Test
    void a_document_whose_journal_could_not_be_read_gets_its_content_when_the_disk_recovers() {
        assertThat(onHost(() -> write(documents(), "old").awaitStored(TIMEOUT))).isTrue();
        host.crash();
        Documents documents = onHost(this::documents);
        host.failDisk(1, ofSeconds(5));
        OpenDocument notes = onHost(() -> write(documents, "new"));
        assertThat(text(notes)).isEqualTo("new");
        world.run(ofSeconds(8));
        assertThat(text(notes)).isIn("oldnew", "newold");
        world.run(Duration.ofMinutes(1));
        host.crash();
        assertThat(onHost(() -> text(documents().open("notes", "secret")))).isIn("oldnew", "newold");
    }
}
