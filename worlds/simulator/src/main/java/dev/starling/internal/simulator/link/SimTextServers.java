package dev.starling.internal.simulator.link;

import dev.starling.internal.host.link.TextLink;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.TextServer;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The registry of simulated text servers, which stand in for WebSocket servers. Messages have a fixed latency and are
 * never lost. Servers on simulated hosts are reached through the simulated network instead.
 */
public final class SimTextServers {
    private static final long ONE_WAY_NS = Duration.ofMillis(20).toNanos();

    private final Map<URI, TextServer> servers = new HashMap<>();

    private boolean anyHosted;

    public SimTextServers() {}

    /** Records that a simulated host runs a server, so that unregistered addresses are dialed from now on. */
    void addHosted() {
        anyHosted = true;
    }

    /** Registers a server at an address. */
    public void serve(URI address, TextServer server) {
        servers.put(address, server);
    }

    TextLink converse(SimLinkDriver driver, URI address, TextLink.Handler handler) {
        if (!String.valueOf(address.getScheme()).startsWith("ws")) {
            throw new PeerException(
                    PeerException.Code.BAD_ADDRESS, address + " is not a WebSocket URL such as ws://HOST:4000/v1");
        }
        if (anyHosted && !servers.containsKey(address)) {
            return new SimTextClient(driver, address, handler);
        }
        ClientSide client = new ClientSide(driver.hostLoop(), address, handler);
        client.later(client::begin);
        return client;
    }

    private final class ClientSide implements TextLink {
        private final LinkLoop loop;
        private final URI address;
        private final Handler handler;
        private TextServer.ClientSession visit = new TextServer.ClientSession() {
            @Override
            public void received(String text) {}

            @Override
            public void disconnected() {}
        };
        private boolean over;

        ClientSide(LinkLoop loop, URI address, Handler handler) {
            this.loop = loop;
            this.address = address;
            this.handler = handler;
        }

        private void later(Runnable what) {
            loop.execute(() -> loop.timer(what).at(loop.nowNs() + ONE_WAY_NS));
        }

        private void begin() {
            TextServer server = servers.get(address);
            if (server == null) {
                end("no server is listening at " + address);
                return;
            }
            handler.opened();
            visit = server.accept(new ServerSide(this));
        }

        private void end(String reason) {
            if (!over) {
                over = true;
                handler.closed(reason);
            }
        }

        // ---- the client side

        @Override
        public void send(String text) {
            later(() -> {
                if (!over) {
                    visit.received(text);
                }
            });
        }

        @Override
        public void close() {
            later(() -> {
                if (!over) {
                    over = true;
                    visit.disconnected();
                }
            });
        }
    }

    /** The server's handle to a connection. */
    private record ServerSide(ClientSide client) implements TextServer.ClientConnection {
        @Override
        public void send(String text) {
            client.later(() -> {
                if (!client.over) {
                    client.handler.received(text);
                }
            });
        }

        @Override
        public void disconnect(String reason) {
            client.later(() -> {
                client.visit.disconnected();
                client.end(reason);
            });
        }
    }
}
