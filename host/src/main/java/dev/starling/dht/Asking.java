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
final class Asking {
    /** The connect timeout. A node that takes longer to reach is not a useful neighbour. */
    private static final Duration CONNECT_WITHIN = Duration.ofSeconds(5);

    private final ProtocolHost host;
    private final Addresses rule;
    private final List<String> protocols;
    private final Consumer<KadInput> machine;
    private final Said said;

    /** @param machine receives the responses and failures, on the host's event loop */
    Asking(ProtocolHost host, Addresses rule, List<String> protocols, Consumer<KadInput> machine, Said said) {
        this.host = host;
        this.rule = rule;
        this.protocols = protocols;
        this.machine = machine;
        this.said = said;
    }

    void ask(long number, KadPeer to, KadMessage question) {
        host.connectUntrusted(to.id(), to.addresses(), rule.source(), CONNECT_WITHIN, new ProtocolHost.Answer() {
            @Override
            public void connected(HostConnection connection) {
                ByteBuffer framed = said.message(KadStream.framed(question));
                connection
                        .loop()
                        .execute(() -> connection.open(
                                protocols,
                                new StreamUse<>(
                                        KadStream.asking(question.type(), framed),
                                        new Answer(number, connection, question.type()))));
            }

            @Override
            public void failed(PeerException why) {
                host.count("kad-unreachable");
                machine.accept(new KadInput.Unanswered(number));
            }
        });
    }

    /** Receives the response to one request. Runs on the connection's event loop. */
    private final class Answer implements StreamUse.Result<Optional<KadMessage>> {
        private final long number;
        private final HostConnection connection;
        private final KadMessage.Type asked;
        private boolean told;

        Answer(long number, HostConnection connection, KadMessage.Type asked) {
            this.number = number;
            this.connection = connection;
            this.asked = asked;
        }

        private void tell(KadInput input) {
            if (!told) {
                told = true;
                host.home().execute(() -> machine.accept(input));
            }
        }

        @Override
        public void ready(Optional<KadMessage> answer) {
            tell(new KadInput.Answered(number, Addresses.seenAt(connection.remoteAddress()), answer));
        }

        @Override
        public void ended(String code, String reason) {
            if (asked == KadMessage.Type.ADD_PROVIDER && code.startsWith("reset")) {
                // ADD_PROVIDER has no response. js-libp2p stores the record and then resets the stream.
                ready(Optional.empty());
                return;
            }
            if (!told) {
                host.count(code.equals("kad-malformed") ? code : "kad-unanswered");
            }
            tell(new KadInput.Unanswered(number));
        }
    }
}
