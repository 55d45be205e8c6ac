package dev.starling.reach;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.nat.portmapping.HttpAnswer;
import dev.starling.internal.nat.portmapping.PortMappingCommand;
import dev.starling.internal.nat.portmapping.PortMappingConfig;
import dev.starling.internal.nat.portmapping.PortMappingEvent;
import dev.starling.internal.nat.portmapping.PortMappingMachine;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * A port mapping session with one router. It runs the port mapper machine on its own socket and performs the machine's
 * HTTP requests over TCP.
 */
final class RouterSession {
    private static final int DATAGRAM_BYTES_MAX = 2048;
    private static final long REQUEST_TIMEOUT_NS = 10_000_000_000L;

    private final ProtocolHost host;
    private final PortMappingConfig config;
    private final Consumer<PortMappingEvent> events;
    private final DatagramRun<PortMappingCommand> run;

    /**
     * Starts the session.
     *
     * @param events receives the machine's events on the host's event loop
     * @param broken called on the host's event loop with a description if the machine throws, which is a bug
     * @throws dev.starling.peer.PeerException if the socket cannot be opened
     */
    RouterSession(
            ProtocolHost host, PortMappingConfig config, Consumer<PortMappingEvent> events, Consumer<String> broken) {
        this.host = host;
        this.config = config;
        this.events = events;
        run = host.datagrams()
                .open(new DatagramJob<>(
                        "router-" + config.router(),
                        new PortMappingMachine(config),
                        List.of(new Endpoint(config.self(), 0)),
                        DATAGRAM_BYTES_MAX,
                        this::onEvent,
                        cause -> host.eventLoop()
                                .execute(() ->
                                        broken.accept("this is a defect in Starling; please report it: " + cause))));
        run.begin();
    }

    void submit(PortMappingCommand command) {
        run.command(command);
    }

    /** Handles an event of the machine. Runs on the machine's event loop. */
    private void onEvent(PortMappingEvent event) {
        if (event instanceof PortMappingEvent.Call(long number, int port, Bytes request)) {
            host.dialRaw(
                    Multiaddr.of(new Endpoint(config.router(), port), "tcp"),
                    link -> new HttpExchange(number, link, request),
                    (code, reason) -> submit(new PortMappingCommand.Unanswered(number, reason)));
            return;
        }
        if (event instanceof PortMappingEvent.Left) {
            run.close();
        }
        host.eventLoop().execute(() -> events.accept(event));
    }

    /** One HTTP request and its response. */
    private final class HttpExchange implements LinkHandler {
        private final long number;
        private final Link link;
        private final ByteArrayOutputStream response = new ByteArrayOutputStream();
        private final LinkLoop.Timer timeout;
        private boolean reported;

        HttpExchange(long number, Link link, Bytes request) {
            this.number = number;
            this.link = link;
            timeout = link.loop().timer(link::abort);
            timeout.at(link.loop().nowNs() + REQUEST_TIMEOUT_NS);
            link.write(ByteBuffer.wrap(request.toArray()));
            link.flush();
        }

        @Override
        public void received(ByteBuffer data) {
            byte[] taken = new byte[Math.min(data.remaining(), HttpAnswer.BYTES_MAX + 1 - response.size())];
            data.get(taken);
            response.writeBytes(taken);
        }

        @Override
        public void pause() {
            if (response.size() > HttpAnswer.BYTES_MAX || HttpAnswer.isWhole(response.toByteArray())) {
                reportResponse();
            }
        }

        private void reportResponse() {
            if (!reported) {
                reported = true;
                submit(new PortMappingCommand.Answered(number, Bytes.wrap(response.toByteArray())));
                link.abort();
            }
        }

        @Override
        public void sent(int bytes) {}

        @Override
        public void ended() {
            reportResponse();
        }

        @Override
        public void closed(String code, String reason) {
            timeout.at(Env.NEVER);
            reportResponse();
        }
    }
}
