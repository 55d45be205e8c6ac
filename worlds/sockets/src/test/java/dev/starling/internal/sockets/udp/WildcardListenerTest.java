package dev.starling.internal.sockets.udp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Endpoint;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
@Tag("system")
@EnabledOnOs(OS.LINUX)
class WildcardListenerTest {
    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0:0", "[::]:0"})
    void a_wildcard_port_responds_from_the_address_that_was_asked_and_stays_exclusive(String wildcard)
            throws IOException {
        // No interface lists the further loopback addresses, so only the native call finds them.
        List<String> hosts =
                ForeignFunctions.isAvailable() ? List.of("127.0.0.1", "127.0.0.2", "127.0.0.2") : List.of("127.0.0.1");
        SelectorPorts ports = new SelectorPorts(2048, 64);
        List<NioPort> readable = new ArrayList<>();
        try (DatagramSocket client = new DatagramSocket(new InetSocketAddress("127.0.0.3", 0))) {
            client.setSoTimeout(20_000);
            SocketTable table = new SocketTable(ports, LoopOptions.DEFAULT);
            try {
                Endpoint server = table.open(0, Endpoint.parse(wildcard), 1 << 16, true);
                for (String host : hosts) {
                    InetSocketAddress asked = new InetSocketAddress(host, server.port());
                    DatagramPacket packet = new DatagramPacket(new byte[1], 1, asked);
                    client.send(packet);
                    ports.select(20_000_000_000L, readable);
                    readable.forEach(port -> table.receive(port, table::send));
                    client.receive(packet);
                    assertThat(packet.getSocketAddress()).isEqualTo(asked);
                    try (DatagramChannel other = DatagramChannel.open()) {
                        other.setOption(StandardSocketOptions.SO_REUSEPORT, true);
                        assertThatThrownBy(() -> other.bind(asked)).isInstanceOf(BindException.class);
                    }
                }
            } finally {
                table.closeAll();
                ports.close();
            }
        }
    }

    /** A STUN server does this for a CHANGE-REQUEST. */
    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0:0", "[::]:0"})
    void another_port_responds_from_the_address_that_was_asked(String wildcard) throws IOException {
        String host = ForeignFunctions.isAvailable() ? "127.0.0.2" : "127.0.0.1";
        SelectorPorts ports = new SelectorPorts(2048, 64);
        SocketTable table = new SocketTable(ports, LoopOptions.DEFAULT);
        List<NioPort> readable = new ArrayList<>();
        try (DatagramSocket client = new DatagramSocket(new InetSocketAddress("127.0.0.3", 0))) {
            client.setSoTimeout(20_000);
            Endpoint first = table.open(0, Endpoint.parse(wildcard), 1 << 16, true);
            Endpoint other = table.open(1, Endpoint.parse(wildcard), 1 << 16, true);
            DatagramPacket packet = new DatagramPacket(new byte[1], 1, new InetSocketAddress(host, first.port()));
            client.send(packet);
            ports.select(20_000_000_000L, readable);
            readable.forEach(port -> table.receive(port, (socket, from, data) -> table.send(1, from, data)));
            client.receive(packet);
            assertThat(packet.getSocketAddress()).isEqualTo(new InetSocketAddress(host, other.port()));
        } finally {
            table.closeAll();
            ports.close();
        }
    }
}
