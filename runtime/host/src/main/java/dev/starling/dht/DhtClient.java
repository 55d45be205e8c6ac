package dev.starling.dht;

import dev.starling.kad.KadInput;
import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;
import dev.starling.kad.wire.KadStream;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Sends DHT requests to other nodes, each on a new stream. */
final class DhtClient {
    /** The connect timeout. A node that takes longer to reach is not a useful neighbour. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private final ProtocolHost host;
    private final AddressPolicy addressPolicy;
    private final List<String> protocols;
    private final Consumer<KadInput> machine;
    private final TrafficCounter traffic;

    /** @param machine receives the responses and failures, on the host's event loop */
    DhtClient(
            ProtocolHost host,
            AddressPolicy addressPolicy,
            List<String> protocols,
            Consumer<KadInput> machine,
            TrafficCounter traffic) {
        this.host = host;
        this.addressPolicy = addressPolicy;
        this.protocols = protocols;
        this.machine = machine;
        this.traffic = traffic;
    }

    void send(long number, KadPeer to, KadMessage request) {
        host.connectUntrusted(
                to.id(), to.addresses(), addressPolicy.source(), CONNECT_TIMEOUT, new ProtocolHost.Answer() {
                    @Override
                    public void connected(HostConnection connection) {
                        ByteBuffer framed = traffic.count(KadStream.framed(request));
                        connection
                                .loop()
                                .execute(() -> connection.open(
                                        protocols,
                                        new StreamUse<>(
                                                KadStream.asking(request.type(), framed),
                                                new ResponseHandler(number, connection, request.type()))));
                    }

                    @Override
                    public void failed(PeerException why) {
                        host.incrementCounter("kad-unreachable");
                        machine.accept(new KadInput.Unanswered(number));
                    }
                });
    }

    /** Receives the response to one request. Runs on the connection's event loop. */
    private final class ResponseHandler implements StreamUse.Result<Optional<KadMessage>> {
        private final long number;
        private final HostConnection connection;
        private final KadMessage.Type requestType;
        private boolean reported;

        ResponseHandler(long number, HostConnection connection, KadMessage.Type requestType) {
            this.number = number;
            this.connection = connection;
            this.requestType = requestType;
        }

        private void report(KadInput input) {
            if (!reported) {
                reported = true;
                host.eventLoop().execute(() -> machine.accept(input));
            }
        }

        @Override
        public void ready(Optional<KadMessage> answer) {
            report(new KadInput.Answered(number, AddressPolicy.observedIp(connection.remoteAddress()), answer));
        }

        @Override
        public void ended(String code, String reason) {
            if (requestType == KadMessage.Type.ADD_PROVIDER && code.startsWith("reset")) {
                // ADD_PROVIDER has no response. js-libp2p stores the record and then resets the stream.
                ready(Optional.empty());
                return;
            }
            if (!reported) {
                host.incrementCounter(code.equals("kad-malformed") ? code : "kad-unanswered");
            }
            report(new KadInput.Unanswered(number));
        }
    }
}
