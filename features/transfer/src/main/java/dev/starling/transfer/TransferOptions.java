package dev.starling.transfer;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.MessageQueue;
import dev.starling.internal.transfer.wormhole.WormholePlan;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The options of a transfer. Both sides must use the same mailbox server. An instance is not thread-safe, and must not
 * be changed after the transfer has started.
 */
public final class TransferOptions {
    /** The default server of magic-wormhole's programs. Starling tries its TLS address on port 443 first, and then this one. */
    public static final URI PUBLIC_SERVER = URI.create("ws://relay.magic-wormhole.io:4000/v1");
    /** The default transit relay of magic-wormhole's programs. */
    public static final TransitAddress PUBLIC_RELAY = new TransitAddress("transit.magic-wormhole.io", 4001);

    private static final URI PUBLIC_SERVER_TLS = URI.create("wss://relay.magic-wormhole.io/v1");

    private static final Duration SEED_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration PEER_TIMEOUT_MIN = Duration.ofMinutes(1);

    // The threads of a transfer set the next four fields if the user has not.
    private volatile @Nullable URI server;
    private volatile Optional<TransitAddress> relay = Optional.empty();
    private volatile boolean hasRelay;
    private volatile List<URI> foundAddresses = List.of();

    private boolean hasSeed;
    private Supplier<TransferServers> defaults = () -> TransferServers.PUBLIC;

    private List<Multiaddr> seeds = List.of();
    private Optional<Code> code = Optional.empty();
    private String from = "";
    private int words = 2;
    private int receivers = 1;
    private boolean listens = true;
    private Optional<Duration> timeout = Optional.empty();
    private Optional<Duration> partnerTimeout = Optional.empty();
    private Predicate<String> verified = verifier -> true;
    private Consumer<String> notes = note -> {};

    /** Creates the default options. */
    public TransferOptions() {}

    /**
     * Sets the mailbox server, as {@code ws://HOST:PORT/v1}. If one of the peer's bootstrap peers is a seed, the default is that of the first
     * seed that responds, and the transfer fails if there is none. Otherwise it is {@link #PUBLIC_SERVER}.
     */
    public TransferOptions server(URI value) {
        server = value;
        return this;
    }

    /**
     * Sets the seeds whose mailbox servers {@link Transfers#exchange} tries in turn, through their libp2p addresses. It does so if
     * the {@link #server} cannot be reached, or if nobody waits there with the given code.
     */
    public TransferOptions fallbackSeeds(List<Multiaddr> value) {
        seeds = List.copyOf(value);
        return this;
    }

    /**
     * Sets the transit relay, which forwards the encrypted data if there is no direct connection. An empty value
     * disables it. The default is that of the seed, as for the {@link #server}, and otherwise {@link #PUBLIC_RELAY}.
     */
    public TransferOptions relay(Optional<TransitAddress> value) {
        relay = value;
        hasRelay = true;
        return this;
    }

    /** Makes the sender use this code instead of generating one. */
    public TransferOptions code(Code value) {
        code = Optional.of(value);
        return this;
    }

    /** Sets the sender's name that the receiving user sees, such as the host name. Only Starling shows it. */
    public TransferOptions senderName(String value) {
        from = value;
        return this;
    }

    /**
     * Sets the number of words in a generated code, from 1 to 16. The default is 2. Each word makes the code 256 times
     * harder to guess.
     *
     * @throws IllegalArgumentException if the value is out of range
     */
    public TransferOptions codeWords(int value) {
        words = WormholePlan.checkWords(value);
        return this;
    }

    /**
     * Sets the number of receivers that may use the code. The default is 1. Receivers exchange pieces with each other.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public TransferOptions receivers(int value) {
        if (value < 1) {
            throw new IllegalArgumentException("a transfer needs at least one receiver, not " + value);
        }
        receivers = value;
        return this;
    }

    /** Sets whether to listen on a TCP port for a direct connection from the other side. The default is true. */
    public TransferOptions acceptDirectConnections(boolean value) {
        listens = value;
        return this;
    }

    /**
     * Sets a callback that asks the user whether both sides show the same verification text. It runs before any data is
     * transferred, and it may block. False cancels the transfer.
     */
    public TransferOptions verificationPrompt(Predicate<String> value) {
        verified = value;
        return this;
    }

    /** Sets a callback for human-readable status messages. It is called on any thread. */
    public TransferOptions onStatus(Consumer<String> value) {
        notes = value;
        return this;
    }

    /**
     * Sets the time for reaching the mailbox server. Failed attempts are repeated until then; by default, there is only one.
     * A connection to the other side gets the same time, but at least a minute. The wait for a person to enter the code
     * is limited by {@link #partnerTimeout}.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public TransferOptions connectTimeout(Duration value) {
        if (!value.isPositive()) {
            throw new IllegalArgumentException("the connect timeout must be positive, not " + value);
        }
        timeout = Optional.of(value.compareTo(MessageQueue.FOREVER) < 0 ? value : MessageQueue.FOREVER);
        return this;
    }

    /**
     * Sets the time that the other side has to use the code, after which the call fails with {@code TIMEOUT}. By default, the side
     * that enters the code of an {@linkplain Transfers#exchange exchange} waits for five minutes, and all others without a limit.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public TransferOptions partnerTimeout(Duration value) {
        if (!value.isPositive()) {
            throw new IllegalArgumentException("the time for the other side must be positive, not " + value);
        }
        partnerTimeout = Optional.of(value.compareTo(MessageQueue.FOREVER) < 0 ? value : MessageQueue.FOREVER);
        return this;
    }

    Optional<Duration> partnerTimeout() {
        return partnerTimeout;
    }

    /** Makes the peer's seeds supply the servers that the user has not set. */
    void useDefaultsOf(Peer peer) {
        List<Multiaddr> candidates = TransferServers.candidates(peer);
        if (candidates.isEmpty()) {
            complete();
        } else {
            hasSeed = true;
            if (!hasServer() && seeds.isEmpty() && candidates.size() > 1) {
                // The other side may have found the first seed down.
                seeds = candidates;
            }
            defaults = () -> TransferServers.find(
                    peer, candidates, hasServer() ? TransferServers.TURN : timeout.orElse(SEED_TIMEOUT));
        }
    }

    boolean hasServer() {
        return server != null;
    }

    /**
     * Sets the servers that are missing, which may block while a seed is asked.
     *
     * @throws PeerException if there is no mailbox server
     */
    void complete() {
        if (hasServer() && hasRelay) {
            return;
        }
        try {
            TransferServers found = defaults.get();
            relay(hasRelay ? relay : found.relay());
            if (!hasServer()) {
                foundAddresses = found.mailbox();
                server = found.mailbox().getFirst();
            }
        } catch (PeerException e) {
            if (!hasServer() || e.code() != PeerException.Code.UNREACHABLE) {
                throw e;
            }
            relay(Optional.empty());
        }
    }

    List<Multiaddr> seeds() {
        return seeds;
    }

    Optional<Duration> serverTimeout() {
        return timeout;
    }

    /** Returns the time for connecting to the other side. It includes the head start that direct paths get over relays. */
    Duration peerTimeout() {
        return timeout.filter(value -> value.compareTo(PEER_TIMEOUT_MIN) > 0).orElse(PEER_TIMEOUT_MIN);
    }

    URI server() {
        return Objects.requireNonNull(server, "the mailbox server has not been chosen");
    }

    /** Returns the addresses of the mailbox server, in the order in which they are tried. */
    List<URI> serverAddresses() {
        if (server().equals(PUBLIC_SERVER)) {
            return List.of(PUBLIC_SERVER_TLS, PUBLIC_SERVER);
        }
        return foundAddresses.indexOf(server()) == 0 ? foundAddresses : List.of(server());
    }

    /** Returns whether a relay that the other side names may be dialed. */
    boolean allowsRelay(TransitAddress named) {
        return !hasSeed || !named.equals(PUBLIC_RELAY) || relay.equals(Optional.of(PUBLIC_RELAY));
    }

    Optional<TransitAddress> relay() {
        return relay;
    }

    Optional<Code> code() {
        return code;
    }

    String from() {
        return from;
    }

    int words() {
        return words;
    }

    int receivers() {
        return receivers;
    }

    boolean listens() {
        return listens;
    }

    Predicate<String> verified() {
        return verified;
    }

    Consumer<String> notes() {
        return notes;
    }
}
