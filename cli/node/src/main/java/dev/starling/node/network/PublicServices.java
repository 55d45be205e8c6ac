package dev.starling.node.network;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.json.JsonValues;
import dev.starling.internal.host.bootstrap.BootstrapFallback;
import dev.starling.internal.host.link.TimedFetcher;
import dev.starling.internal.host.link.WebQuestion;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.transfer.OutgoingTransfer;
import dev.starling.transfer.Transfers;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which of the public services that a profile without a seed depends on can be reached.
 *
 * @param bootstrap whether a node of the public IPFS network has accepted a connection
 * @param furtherNodes the nodes from Kubo's current list that have done so, if none of the known ones has
 * @param mailbox whether the mailbox server has assigned a code
 */
public record PublicServices(boolean bootstrap, List<Multiaddr> furtherNodes, boolean mailbox) {
    /** Kubo gets its bootstrap nodes from here (boxo, {@code autoconf.MainnetAutoConfURL}). */
    static final URI KUBO_LIST = URI.create("https://conf.ipfs-mainnet.org/autoconf.json");

    private static final int LIST_BYTES_MAX = 1 << 20;
    private static final int NODES_MAX = 16;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** Tests the services with a temporary identity. It blocks for at most about three times the timeout. */
    public static PublicServices test(
            World world, TimedFetcher http, List<String> bootstrapPeers, URI mailboxServer, Duration timeout) {
        try (Peer peer = world.peer(options -> options.outboundOnly(true).bootstrap(bootstrapPeers))) {
            Pending<Boolean> mailbox = peer.supplyAsync(() -> assignsCode(peer, mailboxServer, timeout), _ -> {});
            Duration end = world.elapsed().plus(timeout);
            while (peer.connections().isEmpty() && world.elapsed().compareTo(end) < 0) {
                world.sleep(POLL_INTERVAL);
            }
            boolean known = !peer.connections().isEmpty();
            List<Multiaddr> further = known ? List.of() : reachable(peer, listedByKubo(http, timeout), timeout);
            return new PublicServices(
                    known || !further.isEmpty(), further, mailbox.await(timeout).orElse(false));
        }
    }

    private static boolean assignsCode(Peer peer, URI server, Duration timeout) {
        try (OutgoingTransfer unused = Transfers.on(peer)
                .sendText(
                        "",
                        options ->
                                options.server(server).relay(Optional.empty()).connectTimeout(timeout))) {
            unused.code();
            return true;
        } catch (PeerException unreachable) {
            return false;
        }
    }

    private static List<Multiaddr> listedByKubo(TimedFetcher http, Duration timeout) {
        @Nullable Object value;
        try {
            byte[] body = http.fetch(new WebQuestion(KUBO_LIST, _ -> true, LIST_BYTES_MAX, Optional.empty()), timeout);
            value = JsonValues.parse(new String(body, StandardCharsets.UTF_8));
        } catch (PeerException unreachable) {
            return List.of();
        }
        for (String key : List.of("SystemRegistry", "AminoDHT", "NativeConfig", "Bootstrap")) {
            value = value instanceof Map<?, ?> fields ? fields.get(key) : null;
        }
        List<Multiaddr> tried = BootstrapFallback.builtIn(List.of(BootstrapFallback.PUBLIC_NETWORK));
        return (value instanceof List<?> entries ? entries : List.of())
                .stream()
                        .flatMap(PublicServices::parse)
                        .filter(address -> address.peerId().isPresent() && !tried.contains(address))
                        .limit(NODES_MAX)
                        .toList();
    }

    private static Stream<Multiaddr> parse(@Nullable Object entry) {
        try {
            return Stream.of(Multiaddr.parse(String.valueOf(entry)));
        } catch (IllegalArgumentException unknownProtocol) {
            return Stream.empty();
        }
    }

    private static List<Multiaddr> reachable(Peer peer, List<Multiaddr> nodes, Duration timeout) {
        Map<Multiaddr, Pending<Connection>> dials = new LinkedHashMap<>();
        nodes.forEach(node -> dials.put(node, peer.connectAsync(node, timeout)));
        dials.values().removeIf(dial -> !succeeds(dial, timeout));
        return List.copyOf(dials.keySet());
    }

    private static boolean succeeds(Pending<Connection> dial, Duration timeout) {
        try {
            return dial.await(timeout).isPresent();
        } catch (PeerException unreachable) {
            return false;
        }
    }
}
