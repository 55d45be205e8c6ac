package dev.starling.node.network;

import dev.starling.config.MailboxLimits;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.protocol.TextStreams;
import dev.starling.internal.transfer.wormhole.MailboxUrl;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.transfer.Mailboxes;
import dev.starling.transfer.TransferOptions;
import dev.starling.transfer.Transfers;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Lets two machines in one local network meet by a code without any server. The machine that shows the code runs the mailbox server, under
 * a temporary identity that multicast DNS announces. The methods block.
 */
public final class LocalMailbox {
    private static final MailboxLimits LIMITS =
            MailboxLimits.DEFAULT.mailboxes(8).mailboxBytes(1 << 20).bytes(2 << 20);

    /** Each server that is asked can guess the code once. */
    private static final int SERVERS_MAX = 4;

    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(15);
    /** The time for further servers to respond, and for the other side to read the last message. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private LocalMailbox() {}

    /**
     * Runs an exchange as the side that shows the code.
     *
     * @param exchange receives the options that select the server
     * @throws PeerException with {@code UNREACHABLE} if this machine is in no local network
     */
    public static <T> T offer(World world, BiFunction<Transfers, Consumer<TransferOptions>, T> exchange) {
        try (Peer server = announcedPeer(world, /* dials= */ false);
                Peer client = world.peer(options -> options.outboundOnly(true))) {
            TextStreams.serve(ProtocolHost.of(server), MailboxUrl.STREAM_PROTOCOL, Mailboxes.on(server, LIMITS, ""));
            client.connect(server.addresses().getFirst());
            T result = exchange.apply(
                    Transfers.on(client),
                    options -> options.server(TextStreams.url(server.peerId(), MailboxUrl.STREAM_PROTOCOL)));
            await(
                    world,
                    GRACE,
                    () -> server.connections().stream()
                            .allMatch(connection -> connection.remote().equals(client.peerId())));
            return result;
        }
    }

    /**
     * Runs an exchange as the side that enters the code.
     *
     * @throws PeerException with {@code UNREACHABLE} if no machine in the local network shows a code
     */
    public static <T> T join(World world, BiFunction<Transfers, Consumer<TransferOptions>, T> exchange) {
        try (Peer client = announcedPeer(world, /* dials= */ true)) {
            await(world, SEARCH_TIMEOUT, () -> !servers(client).isEmpty());
            world.sleep(GRACE);
            List<Connection> servers = servers(client);
            if (servers.isEmpty()) {
                throw new PeerException(
                        PeerException.Code.UNREACHABLE,
                        "no machine in this local network shows a code; check that the other one is waiting with --lan,"
                                + " and that its firewall and the network allow multicast DNS and inbound TCP");
            }
            List<Multiaddr> others = servers.stream()
                    .skip(1)
                    .map(server -> server.remoteAddress().withPeerId(server.remote()))
                    .toList();
            return exchange.apply(
                    Transfers.on(client),
                    options -> options.server(TextStreams.url(servers.getFirst().remote(), MailboxUrl.STREAM_PROTOCOL))
                            .fallbackSeeds(others));
        }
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

    private static List<Connection> servers(Peer client) {
        return client.connections().stream()
                .filter(LocalMailbox::servesMailboxes)
                .limit(SERVERS_MAX)
                .toList();
    }

    private static boolean servesMailboxes(Connection connection) {
        try {
            return connection
                    .identified()
                    .await(Duration.ZERO)
                    .filter(remote -> remote.message().protocols().contains(MailboxUrl.STREAM_PROTOCOL))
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
