package dev.starling.internal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testing.accounts.StillUses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HostFaultsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Peer server = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
    private final Peer client = world.nextNat(NatKind.PRC).peer(options -> {});
    private final SimulatedHost laptop = world.host(client);
    private final List<String> log = new ArrayList<>();

    @AfterEach
    void close() {
        world.close();
    }

    private void logClocks() {
        log.add("monotonic " + world.elapsed().toSeconds() + ", wall "
                + (world.clock().millis() - Simulator.EPOCH_MS) / 1000);
    }

    private void setTimersOfTenSeconds() {
        world.spawn(client, "timers", () -> {
            var unused = world.newScheduledExecutor(1).schedule(this::logClocks, 10, TimeUnit.SECONDS);
            world.sleep(Duration.ofSeconds(10));
            logClocks();
        });
        world.run(SECOND);
    }

    private Stream openLoggedStream() {
        server.handle("/test", stream -> {
            try {
                while (stream.read(new byte[1], 0, 1) > 0) {
                    log.add("byte");
                }
            } catch (PeerException e) {
                log.add("failure");
            }
        });
        Stream stream = client.open(server.addresses().getFirst(), "/test");
        stream.write(new byte[1]);
        world.run(SECOND);
        log.clear();
        return stream;
    }

    @Test
    void a_suspension_stops_the_monotonic_clock_but_not_the_wall_clock() {
        setTimersOfTenSeconds();
        laptop.suspend(MINUTE);
        world.run(MINUTE.multipliedBy(2));
        assertThat(log).hasSize(2).containsOnly("monotonic 10, wall 70");
    }

    @Test
    void overdue_timers_fire_at_the_end_of_a_pause() {
        setTimersOfTenSeconds();
        laptop.pause(MINUTE);
        world.run(MINUTE.multipliedBy(2));
        assertThat(log).hasSize(2).containsOnly("monotonic 61, wall 61");
    }

    @Test
    void a_shifted_wall_clock_affects_neither_timers_nor_other_hosts() {
        setTimersOfTenSeconds();
        laptop.shiftClock(MINUTE.negated());
        world.spawn(server, "other", this::logClocks);
        world.run(MINUTE);
        assertThat(log).containsOnly("monotonic 1, wall 1", "monotonic 10, wall -50");
    }

    @Test
    void a_crash_during_a_suspension_ends_the_tasks() {
        setTimersOfTenSeconds();
        laptop.pause(MINUTE);
        world.run(MINUTE.dividedBy(2));
        world.restart(world.crash(client)).connect(server.addresses().getFirst(), SECOND);
        world.run(MINUTE);
        assertThat(log).isEmpty();
    }

    @Test
    @StillUses(accounts = StillUses.OPEN_STREAM, reason = "the stream stays open")
    void data_that_is_written_during_a_short_outage_arrives_after_it() {
        Stream stream = openLoggedStream();
        laptop.disconnect(SECOND.dividedBy(4));
        stream.write(new byte[1]);
        world.run(SECOND.dividedBy(4));
        assertThat(log).isEmpty();
        world.run(SECOND.multipliedBy(5));
        assertThat(log).containsExactly("byte");
    }

    @Test
    void a_one_way_partition_lets_the_opposite_direction_pass() {
        Stream stream = openLoggedStream();
        world.host(server).blockTo(laptop, MINUTE);
        stream.write(new byte[1]);
        world.run(SECOND);
        laptop.blockTo(world.host(server), MINUTE);
        stream.write(new byte[1]);
        world.run(SECOND);
        assertThat(log).containsExactly("byte");
    }

    @Test
    void the_remote_side_notices_a_kill_at_once() {
        openLoggedStream();
        laptop.kill();
        world.run(SECOND);
        assertThat(log).containsExactly("failure");
    }

    @Test
    void the_remote_side_does_not_notice_a_power_cut_at_once() {
        openLoggedStream();
        laptop.crash();
        world.run(SECOND);
        assertThat(log).isEmpty();
        assertThat(world.contains(client)).isFalse();
    }

    @Test
    void a_slow_name_server_delays_a_dial() {
        world.dns().address("server.test", SimulatorAccess.node(world, server).host.ip);
        laptop.delayDns(SECOND.multipliedBy(3), MINUTE);
        client.connect(Multiaddr.parse("/dns4/server.test/tcp/4001/p2p/" + server.peerId()), MINUTE);
        assertThat(world.elapsed().toSeconds()).isEqualTo(3);
        assertThat(laptop.counters()).containsOnlyKeys("slow-dns");
    }

    @Test
    void a_program_opens_its_peers_and_drivers_on_its_host_and_closes_them_independently() {
        SimulatedHost host = world.newHost("host");
        List<Peer> opened = new ArrayList<>();
        host.spawn("main", () -> {
            opened.add(world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001")));
            InternalWorld.of(world).newLinkDriver().close();
        });
        world.run(SECOND);
        assertThat(world.host(opened.getFirst())).isSameAs(host);
        assertThat(client.connect(opened.getFirst().addresses().getFirst(), SECOND)
                        .isOpen())
                .isTrue();
    }

    @Test
    void a_lost_connection_is_not_a_failure_of_a_handler_that_uses_java_io() {
        server.handle("/echo", stream -> stream.input().transferTo(stream.output()));
        client.open(server.addresses().getFirst(), "/echo").write(new byte[1]);
        world.run(SECOND);
        laptop.resetConnections();
        world.run(SECOND);
        assertThat(server.status().counters())
                .containsKey("host.handler-closed")
                .doesNotContainKey("host.handler-failed");
    }

    @Test
    void a_task_that_crashes_its_own_host_does_not_continue() {
        world.spawn(client, "task", () -> {
            laptop.crash();
            log.add("continued");
        });
        world.run(SECOND);
        assertThat(log).isEmpty();
    }
}
