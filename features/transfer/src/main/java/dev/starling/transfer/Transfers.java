package dev.starling.transfer;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.serving.Succession;
import dev.starling.internal.transfer.wormhole.WormholeKeys;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Sends and receives files by a short code. The other side may be Starling or any magic-wormhole program. Between two
 * Starlings, an interrupted transfer resumes, and several receivers of one code exchange pieces. This class is
 * thread-safe.
 *
 * <pre>{@code
 * OutgoingTransfer sending = Transfers.on(peer).sendFiles(FolderContents.of(Path.of("holiday")), options -> {});
 * System.out.println(sending.code());
 * sending.await();
 * }</pre>
 */
public final class Transfers {
    /** The wait for hole punching before a transfer starts, which suffices to find the port of a symmetric NAT. */
    static final Duration DIRECT_WAIT = Duration.ofSeconds(6);

    static final String PROTOCOL = "/starling/transfer/1.0.0";
    private static final int TICKET_BYTES = 32;
    private static final Duration TICKET_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration IDENTIFY_TIMEOUT = Duration.ofSeconds(2);

    /** Registers the instance with its host, so that each host has only one. */
    private record Registration(Transfers transfers) implements HostProtocol {}

    private final Peer peer;
    private final ProtocolHost host;
    private final PieceExchange exchange;
    /**
     * The receivers that are expected to open a stream, by peer and ticket. One peer may receive several transfers at
     * once.
     */
    private final Map<PeerId, Map<Bytes, Consumer<Pipe>>> expected;

    private Transfers(Peer peer, ProtocolHost host) {
        this.peer = peer;
        this.host = host;
        expected = Succession.predecessorOf(host)
                .map(former -> on(former).expected)
                .orElseGet(ConcurrentHashMap::new);
        exchange = new PieceExchange(peer);
        peer.handle(PROTOCOL, this::serve);
        peer.handle(PieceExchange.PROTOCOL, exchange::serve);
    }

    /** Returns the instance of a peer. The first call adds the transfer protocols to the peer. */
    public static Transfers on(Peer peer) {
        // This can wait for the peer's store, which must not happen inside the monitor.
        return register(peer, ProtocolHost.of(peer));
    }

    private static synchronized Transfers register(Peer peer, ProtocolHost host) {
        return host.findProtocol(Registration.class)
                .map(Registration::transfers)
                .orElseGet(() -> {
                    Transfers made = new Transfers(peer, host);
                    host.add(new Registration(made));
                    return made;
                });
    }

    /** Starts sending a file or a folder in the background. The contents are closed when the transfer ends. */
    public OutgoingTransfer sendFiles(Contents contents, Consumer<? super TransferOptions> options) {
        return OutgoingTransfer.begin(this, new Payload.Files(contents), set(options));
    }

    /** Starts sending a text in the background. The receiver gets it with the offer. */
    public OutgoingTransfer sendText(String text, Consumer<? super TransferOptions> options) {
        return OutgoingTransfer.begin(this, new Payload.Text(text), set(options));
    }

    /** Starts receiving by a code. This call does not block; continue with {@link IncomingTransfer#awaitOffer()}. */
    public IncomingTransfer receive(Code code, Consumer<? super TransferOptions> options) {
        return new IncomingTransfer(this, code, set(options));
    }

    /**
     * Exchanges a short text, such as a ticket, with another Starling that calls this method. One side sets no
     * {@linkplain TransferOptions#code code} and shows the generated one, and the other side sets that code. This method
     * blocks until both have the other's text, or until the {@linkplain TransferOptions#partnerTimeout time for the other side} has passed.
     *
     * @param text at most 16,384 characters
     * @param named called on this thread with the generated code
     * @return the other side's text
     * @throws PeerException with {@code PROTOCOL} if the code is wrong, {@code UNREACHABLE} if the mailbox server is, or
     *     {@code TIMEOUT} or {@code RESET} if the other side does not finish
     */
    public String exchange(String text, Consumer<Code> named, Consumer<? super TransferOptions> options) {
        return TextExchange.run(peer, text, named, set(options));
    }

    /**
     * Exchanges texts in several rounds, and otherwise behaves like {@link #exchange(String, Consumer, Consumer)}. It returns the dialogue's result when
     * both sides have finished.
     *
     * @param purpose a name for the dialogue, which must be the same on both sides
     * @param dialogue runs on this thread. It receives an operator that sends one text and blocks for the other side's, and both sides must call
     *     that equally often. The message of a {@link PeerException} that it throws is sent to the other side
     */
    public <T> T exchange(
            String purpose,
            Function<UnaryOperator<String>, T> dialogue,
            Consumer<Code> named,
            Consumer<? super TransferOptions> options) {
        return TextExchange.run(peer, purpose, dialogue, named, set(options));
    }

    private TransferOptions set(Consumer<? super TransferOptions> options) {
        TransferOptions set = new TransferOptions();
        options.accept(set);
        set.useDefaultsOf(peer);
        return set;
    }

    Peer peer() {
        return peer;
    }

    ProtocolHost host() {
        return host;
    }

    /** Returns the host that receivers should dial, which is this peer's successor once that serves transfers. */
    ProtocolHost reachableHost() {
        return Succession.successorOf(host)
                .filter(next -> next.findProtocol(Registration.class).isPresent())
                .orElse(host);
    }

    /**
     * Opens a transfer stream. It fails at once if the sender's id leads to a host without transfers, so that the stream cannot win
     * the race against the transit relay.
     */
    static Pipe openStream(Connection connection) {
        // With more than one proposal, opening waits for the answer. Identify alone could be outdated.
        return new StreamPipe(
                advertisesTransfers(connection) ? connection.open(PROTOCOL) : connection.open(PROTOCOL, PROTOCOL));
    }

    private static boolean advertisesTransfers(Connection connection) {
        try {
            return connection
                    .identified()
                    .await(IDENTIFY_TIMEOUT)
                    .filter(remote -> remote.message().protocols().contains(PROTOCOL))
                    .isPresent();
        } catch (PeerException unidentified) {
            return false;
        }
    }

    PieceExchange exchange() {
        return exchange;
    }

    /**
     * Returns the ticket that a receiver sends first on its stream. It identifies the key exchange, and only its two
     * sides know it.
     */
    static Bytes ticket(WormholeKeys keys) {
        return Bytes.wrap(keys.derive(PROTOCOL));
    }

    /** Registers a handler for streams from this authenticated peer with this ticket. The handler may block. */
    void expect(PeerId receiver, Bytes ticket, Consumer<Pipe> session) {
        expected.compute(receiver, (same, sessions) -> {
            Map<Bytes, Consumer<Pipe>> all = sessions == null ? new ConcurrentHashMap<>() : sessions;
            all.put(ticket, session);
            return all;
        });
    }

    void stopExpecting(PeerId receiver, Bytes ticket) {
        expected.computeIfPresent(receiver, (same, sessions) -> {
            sessions.remove(ticket);
            return sessions.isEmpty() ? null : sessions;
        });
    }

    private void serve(Stream stream) {
        Map<Bytes, Consumer<Pipe>> sessions = expected.get(stream.connection().remote());
        Consumer<Pipe> session = sessions == null ? null : sessions.get(ticketOf(stream));
        if (session == null) {
            host.incrementCounter("transfer-unexpected");
            stream.reset();
            throw new PeerException(
                    PeerException.Code.RESET,
                    "no transfer is waiting for " + stream.connection().remote()
                            + "; it has ended, or that peer has not used its code");
        }
        session.accept(new StreamPipe(stream));
    }

    private static Bytes ticketOf(Stream stream) {
        stream.timeout(TICKET_TIMEOUT);
        Bytes ticket = Bytes.wrap(stream.readExactly(TICKET_BYTES));
        stream.timeout(Duration.ZERO);
        return ticket;
    }
}
