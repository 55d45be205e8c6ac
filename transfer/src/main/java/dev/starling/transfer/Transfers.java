package dev.starling.transfer;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.wormhole.Code;
import dev.starling.wormhole.WormholeKeys;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Sends files to whoever has a short code, and gets them by one. The other side may have Starling or any program of magic-wormhole's; between two
 * Starlings a transfer goes on where it broke off, and several receivers of one code pass pieces on to each other.
 *
 * {@snippet :
 * Sending sending = Transfers.on(peer).send(FolderContents.of(Path.of("holiday")), options -> {});
 * tell(sending.code());
 * sending.await();
 * }
 */
public final class Transfers {
    static final String PROTOCOL = "/starling/transfer/1.0.0";
    private static final int TICKET_BYTES = 32;
    private static final Duration TICKET_WITHIN = Duration.ofSeconds(30);

    /** So that there is one for each host. */
    private record Joined(Transfers transfers) implements HostProtocol {}

    private final Peer peer;
    private final ProtocolHost host;
    private final Fellows fellows;
    /** Those who have been told to come for something; one peer may come for several things at once. */
    private final Map<PeerId, Map<Bytes, Consumer<Pipe>>> expected = new ConcurrentHashMap<>();

    private Transfers(Peer peer, ProtocolHost host) {
        this.peer = peer;
        this.host = host;
        fellows = new Fellows(peer);
        peer.handle(PROTOCOL, this::serve);
        peer.handle(Fellows.PROTOCOL, fellows::serve);
    }

    /** Those of a peer; the same each time. */
    public static synchronized Transfers on(Peer peer) {
        ProtocolHost host = ProtocolHost.of(peer);
        return host.joined(Joined.class).map(Joined::transfers).orElseGet(() -> {
            Transfers made = new Transfers(peer, host);
            host.add(new Joined(made));
            return made;
        });
    }

    /** Gives a file or a folder. */
    public Sending send(Contents contents, Consumer<? super TransferOptions> options) {
        return Sending.begin(this, new Gift.Files(contents), set(options));
    }

    /** Gives a text, which the other side sees at once. */
    public Sending send(String text, Consumer<? super TransferOptions> options) {
        return Sending.begin(this, new Gift.Text(text), set(options));
    }

    /** Gets what somebody gives by this code. */
    public Getting get(Code code, Consumer<? super TransferOptions> options) {
        return new Getting(this, code, set(options));
    }

    private static TransferOptions set(Consumer<? super TransferOptions> options) {
        TransferOptions set = new TransferOptions();
        options.accept(set);
        return set;
    }

    Peer peer() {
        return peer;
    }

    ProtocolHost host() {
        return host;
    }

    Fellows fellows() {
        return fellows;
    }

    /** What a receiver says first on his stream: of which meeting it is. Only the two who have met know it. */
    static Bytes ticket(WormholeKeys keys) {
        return Bytes.wrap(keys.derive(PROTOCOL));
    }

    /** Whoever proves to be this peer and has the ticket is served by {@code session}, on a thread that may wait. */
    void expect(PeerId who, Bytes ticket, Consumer<Pipe> session) {
        expected.compute(who, (same, sessions) -> {
            Map<Bytes, Consumer<Pipe>> all = sessions == null ? new ConcurrentHashMap<>() : sessions;
            all.put(ticket, session);
            return all;
        });
    }

    void expectNot(PeerId who, Bytes ticket) {
        expected.computeIfPresent(who, (same, sessions) -> {
            sessions.remove(ticket);
            return sessions.isEmpty() ? null : sessions;
        });
    }

    private void serve(Stream stream) {
        Map<Bytes, Consumer<Pipe>> sessions = expected.get(stream.connection().remote());
        Consumer<Pipe> session = sessions == null ? null : sessions.get(ticketOf(stream));
        if (session == null) {
            host.count("transfer-unexpected");
            stream.reset();
            throw new PeerException(
                    PeerException.Code.RESET,
                    "nobody waits for " + stream.connection().remote());
        }
        session.accept(new StreamPipe(stream));
    }

    private static Bytes ticketOf(Stream stream) {
        stream.timeout(TICKET_WITHIN);
        Bytes ticket = Bytes.wrap(stream.readExactly(TICKET_BYTES));
        stream.timeout(Duration.ZERO);
        return ticket;
    }
}
