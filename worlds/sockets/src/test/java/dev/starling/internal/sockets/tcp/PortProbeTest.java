package dev.starling.internal.sockets.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A listener on all interfaces shares its port with its own dials, so it first probes whether the port is free. */
@Tag("system")
@EnabledOnOs(OS.LINUX)
final class PortProbeTest {
    @Test
    void the_port_of_another_peer_is_refused() {
        try (RealWorld world = RealWorld.open()) {
            int port = portOf(listen(world, 0));
            assertThatExceptionOfType(PeerException.class)
                    .isThrownBy(() -> listen(world, port))
                    .satisfies(e -> assertThat(e.code()).isEqualTo(PeerException.Code.CANNOT_BIND));
        }
    }

    @Test
    void a_free_port_is_accepted_while_the_program_starts_child_processes() throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        FutureTask<Boolean> children = new FutureTask<>(() -> {
            while (!done.get()) {
                new ProcessBuilder("true").start().waitFor();
            }
            return true;
        });
        Thread.ofPlatform().start(children);
        try (RealWorld world = RealWorld.open()) {
            for (int i = 0; i < 50; i++) {
                listenOnReservedPort(world);
            }
        } finally {
            done.set(true);
            children.get();
        }
    }

    private static void listenOnReservedPort(RealWorld world) throws IOException {
        try (SocketChannel reservation = SocketChannel.open()) {
            reservation.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(new InetSocketAddress(0));
            int port = reservation.socket().getLocalPort();
            try (Peer peer = listen(world, port)) {
                assertThat(portOf(peer)).isEqualTo(port);
            }
        }
    }

    private static Peer listen(RealWorld world, int port) {
        return world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/" + port));
    }

    private static int portOf(Peer peer) {
        return peer.addresses().getFirst().endpoint().orElseThrow().port();
    }
}
