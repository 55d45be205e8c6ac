package dev.starling.node.network;

import dev.starling.config.MailboxLimits;
import dev.starling.internal.host.protocol.TextStreams;
import dev.starling.internal.transfer.wormhole.MailboxUrl;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.transfer.Code;
import dev.starling.transfer.Mailboxes;
import dev.starling.transfer.TransferOptions;
import dev.starling.transfer.Transfers;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Lets two machines in one local network meet by a code without any server. The machine that shows the code runs the mailbox server, under
 * a temporary identity that multicast DNS announces, and a protocol id that ends in the code's number. The methods block.
 */
public final class LocalMailbox {
    private static final MailboxLimits LIMITS =
            MailboxLimits.DEFAULT.mailboxes(8).mailboxBytes(1 << 20).bytes(2 << 20);

    /** The nameplates are random and have four digits, so that two codes in one network hardly ever share one. */
    private static final int FIRST_NAMEPLATE = 1_000;

    private static final int CODE_WORDS = 2;
    private static final Duration WITHOUT_LIMIT = Duration.ofDays(365);
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(15);
    /** The time for the other side to read the last message. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private LocalMailbox() {}

    /**
     * Runs an exchange as the side that shows the code.
     *
     * @param named receives the new code
     * @param exchange receives the options that select the server and the code
     * @throws PeerException with {@code UNREACHABLE} if this machine is in no local network
     */
    public static <T> T offer(
            World world, Consumer<Code> named, BiFunction<Transfers, Consumer<TransferOptions>, T> exchange) {
        byte[] words = new byte[CODE_WORDS];
        world.random().nextBytes(words);
        Code code = Code.at(String.valueOf(world.random().nextInt(FIRST_NAMEPLATE, 10 * FIRST_NAMEPLATE)), words);
        try (Peer server = announcedPeer(world, /* dials= */ false);
                Peer client = world.peer(options -> options.outboundOnly(true))) {
            TextStreams.serve(ProtocolHost.of(server), protocolOf(code), Mailboxes.on(server, LIMITS, ""));
            client.connect(server.addresses().getFirst());
            named.accept(code);
            T result = exchange.apply(
                    Transfers.on(client),
                    options -> options.server(TextStreams.url(server.peerId(), protocolOf(code)))
                            .code(code)
                            .partnerTimeout(WITHOUT_LIMIT));
            await(
                    world,
                    GRACE,
                    () -> server.connections().stream()
                            .allMatch(connection -> connection.remote().equals(client.peerId())));
            return result;
        }
    }

    /**
     * Runs an exchange as the side that enters the code. It asks only one server, so the code cannot be guessed twice.
     *
     * @throws PeerException with {@code UNREACHABLE} if no machine in the local network shows a code with this number
     */
    public static <T> T join(World world, Code code, BiFunction<Transfers, Consumer<TransferOptions>, T> exchange) {
        try (Peer client = announcedPeer(world, /* dials= */ true)) {
            await(world, SEARCH_TIMEOUT, () -> serverOf(code, client).isPresent());
            Connection server = serverOf(code, client)
                    .orElseThrow(() -> new PeerException(
                            PeerException.Code.UNREACHABLE,
                            "no machine in this local network shows a code with the number " + code.nameplate()
                                    + "; check that the other one is still waiting without a server, and that its"
                                    + " firewall and the network allow multicast DNS and inbound TCP"));
            return exchange.apply(
                    Transfers.on(client),
                    options -> options.server(TextStreams.url(server.remote(), protocolOf(code)))
                            .code(code));
        }
    }

    private static String protocolOf(Code code) {
        return MailboxUrl.STREAM_PROTOCOL + "/" + code.nameplate();
    }

    private static Peer announcedPeer(World world, boolean dials) {
        Peer peer = world.peer(options ->
                options.srp(false).listen("/ip4/0.0.0.0/tcp/0").mdns(true).dialMdnsPeers(dials));
        if (peer.addresses().stream()
                .flatMap(address -> address.endpoint().stream())
                .allMatch(at -> at.ip().isLoopback())) {
            peer.close();
            throw new PeerException(PeerException.Code.UNREACHABLE, "this machine is in no local IPv4 network");
        }
        return peer;
    }

    private static Optional<Connection> serverOf(Code code, Peer client) {
        return client.connections().stream()
                .filter(connection -> serves(connection, protocolOf(code)))
                .findFirst();
    }

    private static boolean serves(Connection connection, String protocol) {
        try {
            return connection
                    .identified()
                    .await(Duration.ZERO)
                    .filter(remote -> remote.message().protocols().contains(protocol))
                    .isPresent();
        } catch (PeerException unidentified) {
            return false;
        }
    }

    private static void await(World world, Duration timeout, BooleanSupplier condition) {
        Duration end = world.elapsed().plus(timeout);
        while (!condition.getAsBoolean() && world.elapsed().compareTo(end) < 0) {
            world.sleep(POLL_INTERVAL);
        }
    }
}
