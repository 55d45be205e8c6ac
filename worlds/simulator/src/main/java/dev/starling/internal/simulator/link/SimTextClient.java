package dev.starling.internal.simulator.link;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.Addresses;
import dev.starling.internal.host.link.TextLink;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The client of a text server on a simulated host. Its connection is subject to NATs, partitions and crashes. */
final class SimTextClient implements TextLink {
    private static final long CONNECT_TIMEOUT_NS = Duration.ofSeconds(10).toNanos();

    private final SimLinkDriver driver;
    private final Handler handler;
    private final List<String> unsent = new ArrayList<>();
    private Dialing dialing = () -> {};
    private @Nullable SimTextConnection connection;
    private boolean closed;

    SimTextClient(SimLinkDriver driver, URI server, Handler handler) {
        this.driver = driver;
        this.handler = handler;
        int port = server.getPort() >= 0 ? server.getPort() : "wss".equals(server.getScheme()) ? 443 : 80;
        Multiaddr address = Multiaddr.parse(Addresses.parseLibp2p(server.getHost() + ":" + port) + "/ws");
        driver.hostLoop().execute(() -> start(address));
    }

    private void start(Multiaddr address) {
        LinkLoop loop = driver.hostLoop();
        loop.timer(() -> {
                    if (connection == null) {
                        fail("cannot connect to " + address + ": timeout");
                    }
                })
                .at(loop.nowNs() + CONNECT_TIMEOUT_NS);
        if (address.endpoint().isPresent()) {
            dial(address);
        } else {
            driver.resolve(
                    address,
                    done -> done.addresses().stream()
                            .findFirst()
                            .ifPresentOrElse(this::dial, () -> fail(String.join("; ", done.problems()))));
        }
    }

    private void dial(Multiaddr address) {
        if (!closed) {
            dialing = driver.dial(address, this::connected, (code, reason) -> fail(reason));
        }
    }

    private LinkHandler connected(Link link) {
        SimTextConnection opened = new SimTextConnection(link);
        connection = opened;
        opened.deliverTo(
                text -> {
                    if (!closed) {
                        handler.received(text);
                    }
                },
                this::fail);
        unsent.forEach(opened::send);
        unsent.clear();
        handler.opened();
        return opened;
    }

    private void fail(String reason) {
        if (!closed) {
            close();
            handler.closed(reason);
        }
    }

    @Override
    public void send(String text) {
        if (connection != null) {
            connection.send(text);
        } else if (!closed) {
            unsent.add(text);
        }
    }

    @Override
    public void close() {
        closed = true;
        dialing.cancel();
        if (connection != null) {
            connection.disconnect("closed by the client");
        }
    }
}
