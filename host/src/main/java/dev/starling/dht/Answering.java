package dev.starling.dht;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.kad.KadInput;
import dev.starling.kad.wire.KadCodec;
import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;
import dev.starling.kad.wire.KadStream;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Serves the DHT requests of other nodes. It is registered with the host only while this node is in server mode. */
final class Answering implements HostProtocol {
    private final ProtocolHost host;
    private final List<String> protocols;
    private final Consumer<KadInput> machine;
    private final Said said;
    /** The streams whose requests await a response, by token. Accessed on the host's event loop. */
    private final Map<Long, Served> waiting = new HashMap<>();

    private long next;

    /** @param machine receives the requests, on the host's event loop */
    Answering(ProtocolHost host, List<String> protocols, Consumer<KadInput> machine, Said said) {
        this.host = host;
        this.protocols = protocols;
        this.machine = machine;
        this.said = said;
    }

    @Override
    public Map<String, StreamService> serves() {
        Map<String, StreamService> services = new HashMap<>();
        protocols.forEach(protocol ->
                services.put(protocol, connection -> new StreamUse<>(KadStream.serving(), new Served(connection))));
        return services;
    }

    /** Sends a response. Runs on the host's event loop. */
    void answer(long token, KadMessage answer) {
        Served served = waiting.remove(token);
        if (served != null) {
            served.connection.loop().execute(() -> served.say(answer));
        }
    }

    /**
     * Completes a request without a response, and resets its stream if it was refused. Runs on the host's event loop.
     */
    void noAnswer(long token, boolean refused) {
        Served served = waiting.remove(token);
        if (served != null) {
            served.connection.loop().execute(refused ? served::refuse : served::settled);
        }
    }

    /** One inbound stream, which may carry several requests in sequence. Runs on the connection's event loop. */
    private final class Served implements StreamUse.Result<Optional<KadMessage>> {
        private final HostConnection connection;
        private @Nullable OpenedStream stream;
        private int open;
        private boolean finished;

        Served(HostConnection connection) {
            this.connection = connection;
        }

        @Override
        public void opened(OpenedStream opened) {
            stream = opened;
        }

        @Override
        public void received(ByteBuffer whole) {
            byte[] bytes = new byte[whole.remaining()];
            whole.get(bytes);
            KadMessage question;
            try {
                question = KadCodec.decode(Bytes.wrap(bytes));
            } catch (IllegalArgumentException malformed) {
                host.count("kad-malformed");
                refuse();
                return;
            }
            open++;
            host.home().execute(() -> named(question, peer -> ask(question, peer)));
        }

        /**
         * Looks up the target of a FIND_NODE request among the connected peers. This is how client-mode nodes are
         * found.
         */
        private void named(KadMessage question, Consumer<Optional<KadPeer>> then) {
            Optional<PeerId> wanted =
                    question.type() == KadMessage.Type.FIND_NODE ? KadCodec.peerId(question.key()) : Optional.empty();
            if (wanted.isEmpty()) {
                then.accept(Optional.empty());
                return;
            }
            host.book(book -> then.accept(book.peer(wanted.get(), host.home().nowNs())
                    .filter(known -> known.connected())
                    .map(known -> new KadPeer(
                            wanted.get(),
                            known.addresses().stream()
                                    .map(address -> address.address())
                                    .toList()))));
        }

        private void ask(KadMessage question, Optional<KadPeer> named) {
            long token = next++;
            waiting.put(token, this);
            machine.accept(new KadInput.Asked(
                    token, connection.remote(), Addresses.seenAt(connection.remoteAddress()), question, named));
        }

        void say(KadMessage answer) {
            OpenedStream present = stream;
            if (present != null) {
                present.write(said.message(KadStream.framed(answer)));
            }
            settled();
        }

        void settled() {
            open--;
            finishIfDone();
        }

        void refuse() {
            OpenedStream present = stream;
            if (present != null) {
                present.reset();
            }
        }

        @Override
        public void finished() {
            finished = true;
            finishIfDone();
        }

        private void finishIfDone() {
            OpenedStream present = stream;
            if (finished && open == 0 && present != null) {
                present.finish();
            }
        }

        @Override
        public void ended(String code, String reason) {
            stream = null;
        }
    }
}
