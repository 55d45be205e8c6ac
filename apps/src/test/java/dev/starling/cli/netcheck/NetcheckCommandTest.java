package dev.starling.cli.netcheck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import dev.starling.cli.Json;
import dev.starling.cli.frame.ExitCode;
import dev.starling.sim.NatKind;
import dev.starling.sim.PortMappingSupport;
import dev.starling.sim.SimulatedWorld;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code starling netcheck} with seeds that answer STUN, on loopback. */
@Timeout(60)
class NetcheckCommandTest {
    /** A seed's reflectors. */
    private static List<?> reflectors(Running seed) throws Exception {
        return (List<?>) Json.object(seed.firstLine()).get("stun");
    }

    private static Running seed() {
        return new Cli()
                .start("seed", "--ephemeral", "--listen", "127.0.0.1:0", "--stun-listen", "127.0.0.1:0", "--json");
    }

    @Test
    @Tag("system")
    void a_relay_that_answers_stun_at_ports_of_its_own_is_asked_there() throws Exception {
        Running seed = new Cli().start("seed", "--ephemeral", "--listen", "127.0.0.1:0", "--relay", "--json");
        String at = seed.firstLine().replaceAll(".*?(/ip4/127.0.0.1/tcp/[0-9]+).*", "$1");
        Result result = Cli.run("netcheck", "--bootstrap", at, "--json");
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(Json.object(result.out())).containsEntry("kind", "open").containsEntry("udp", true);
        seed.stop();
    }

    @Test
    void the_router_is_asked_without_any_reflector() {
        SimulatedWorld willing = SimulatedWorld.seeded(1)
                .natPortMapping(PortMappingSupport.GRANTED)
                .nextNat(NatKind.PRC);
        Result result = new Cli().in(willing).call("netcheck", "--router", "--json");
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(Json.object(result.out()))
                .containsEntry("portMapping", "pcp")
                .containsEntry("kind", "unknown");
        Result deaf =
                new Cli().in(SimulatedWorld.seeded(1).nextNat(NatKind.PRC)).call("netcheck", "--router");
        assertThat(deaf.out()).contains("port mapping       none", "Only the router was tested");
    }

    @Test
    void a_machine_without_a_nat_hears_that_it_is_open() throws Exception {
        Running seed = seed();
        List<?> where = reflectors(seed);
        assertThat(where).hasSize(2);
        Result result = Cli.run("netcheck", "--reflector", (String) where.getFirst(), "--json");
        assertThat(result.exitCode()).isZero();
        assertThat(result.err()).isEmpty();
        assertThat(result.lines()).hasSize(1);
        Map<String, Object> told = Json.object(result.out());
        assertThat(told)
                .containsEntry("event", "netcheck")
                .containsEntry("kind", "open")
                .containsEntry("udp", true)
                .containsEntry("filtering", "unknown")
                .containsEntry("allocation", "preserved")
                .containsEntry("hairpin", true)
                .containsEntry("addresses", List.of("127.0.0.1"))
                .containsEntry("portMapping", "unknown")
                .containsEntry("confidence", "low")
                .containsKeys("mapping", "asked", "answered");
        Result text = Cli.run("netcheck", "--reflector", (String) where.getFirst());
        assertThat(text.lines())
                .startsWith(
                        "No NAT on the path to the STUN servers (open)",
                        "They are in the same network as this machine; also query STUN servers on the internet.")
                .contains("external address   127.0.0.1");
        assertThat(seed.stop().exitCode()).isEqualTo(130);
    }

    @Test
    void without_reflectors_it_says_whom_one_can_ask() {
        Result result = Cli.run("netcheck");
        assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains("--reflector HOST:PORT", "runs no public ones", "--stun");
    }

    @Test
    void reflectors_of_two_families_or_without_a_port_are_refused() {
        Result mixed = Cli.run("netcheck", "--reflector", "127.0.0.1:9", "--reflector", "[::1]:9");
        assertThat(mixed.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(mixed.err()).contains("IPv4", "IPv6", "two separate runs");
        assertThat(Cli.run("netcheck", "--reflector", "127.0.0.1:0").exitCode()).isEqualTo(ExitCode.USAGE);
    }

    @Test
    @Tag("system")
    void nobody_who_answers_is_a_failure() throws IOException {
        try (DatagramSocket silent = new DatagramSocket(new InetSocketAddress("127.0.0.1", 0))) {
            Result result = Cli.run("netcheck", "--reflector", "127.0.0.1:" + silent.getLocalPort());
            assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
            assertThat(result.err()).contains("no answer from 127.0.0.1:" + silent.getLocalPort());
        }
    }

    @Test
    @Tag("slow")
    @Tag("system")
    void a_server_that_is_reached_by_tcp_alone_shows_that_udp_is_blocked() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Result result = Cli.run("netcheck", "--json", "--reflector", "127.0.0.1:" + server.getLocalPort());
            assertThat(result.exitCode()).isZero();
            assertThat(Json.object(result.out()))
                    .containsEntry("kind", "tcponly")
                    .containsEntry("udp", false)
                    .containsEntry("mapping", "unknown");
        }
    }

    @Test
    @Tag("system")
    void ctrl_c_ends_a_long_check() throws Exception {
        Running seed = seed();
        Running check = new Cli().start("netcheck", "--lifetime", "--reflector", (String)
                reflectors(seed).getFirst());
        check.until("two minutes");
        assertThat(check.stop().exitCode()).isEqualTo(130);
        seed.stop();
    }

    @Test
    @Tag("system")
    void a_seed_without_the_option_says_nothing_of_stun() throws Exception {
        Running seed = new Cli().start("seed", "--ephemeral", "--listen", "127.0.0.1:0", "--json");
        assertThat(Json.object(seed.firstLine()))
                .containsOnlyKeys("event", "address", "port", "peerId", "libp2pPeerId", "addrs");
        seed.stop();
    }

    @Test
    void a_second_address_for_stun_has_the_first_one_s_port() {
        Result result = Cli.run(
                "seed",
                "--listen",
                "127.0.0.1:0",
                "--stun-listen",
                "127.0.0.1:5000",
                "--stun-listen",
                "127.0.0.2:6000");
        assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(result.err()).contains("two addresses", "the same port");
    }

    @Test
    @Tag("system")
    void a_seeds_port_for_hosts_is_not_taken_for_a_stun_server_whose_udp_is_blocked() throws Exception {
        Running host = new Cli().start("host", "--listen", "/ip4/127.0.0.1/tcp/0", "--json");
        String address = (String) ((List<?>) Json.object(host.firstLine()).get("addrs")).getFirst();
        Result result = Cli.run("netcheck", "--reflector", "127.0.0.1:" + address.split("/", -1)[4]);
        assertThat(host.stop().exitCode()).isEqualTo(130);
        assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(result.err()).contains("A 'starling seed --stun' answers at port 3478");
    }

    @Test
    void a_reflector_without_a_port_is_at_that_of_stun() {
        assertThat(new NetcheckCommand.ReflectorConverter().convert("192.0.2.7").text())
                .isEqualTo("192.0.2.7:3478");
        assertThat(new NetcheckCommand.ReflectorConverter()
                        .convert("192.0.2.7:9")
                        .text())
                .isEqualTo("192.0.2.7:9");
    }

    @Test
    void a_seed_at_the_port_of_its_own_stun_server_is_told_so() {
        Result result = Cli.run("seed", "--ephemeral", "--listen", "127.0.0.1:3478", "--stun");
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("3478 is one of the two ports that its STUN server needs");
    }
}
