package dev.starling.transfer;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.text.SettingHint;
import dev.starling.internal.host.bootstrap.BootstrapFallback;
import dev.starling.internal.host.bootstrap.ServiceDirectory;
import dev.starling.internal.host.protocol.TextStreams;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.transfer.wormhole.MailboxUrl;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The servers that a transfer uses unless its options name others. A peer with a seed of its own uses only that seed's, and never the
 * public ones.
 *
 * @param mailbox the addresses of one mailbox server, in the order in which they are tried
 */
record TransferServers(List<URI> mailbox, Optional<TransitAddress> relay) {
    static final TransferServers PUBLIC =
            new TransferServers(List.of(TransferOptions.PUBLIC_SERVER), Optional.of(TransferOptions.PUBLIC_RELAY));

    /** The time for a seed before the next is tried. */
    static final Duration TURN = Duration.ofSeconds(5);

    /**
     * Returns the bootstrap peers that may be seeds, in an order on which two peers with the same ones agree. A peer of the public network
     * has none.
     */
    static List<Multiaddr> candidates(Peer peer) {
        List<Multiaddr> all = ProtocolHost.of(peer).bootstrap();
        if (all.isEmpty()) {
            // A seed has the same port number for UDP and TCP.
            all = InternalPeer.of(peer).groupBootstrap().stream()
                    .map(at -> Multiaddr.of(at, "tcp"))
                    .toList();
        }
        return all.stream().anyMatch(BootstrapFallback::isPublic)
                ? List.of()
                : all.stream()
                        .sorted(Comparator.comparing(
                                address -> address.withoutPeerId().toString()))
                        .toList();
    }

    /**
     * Returns the servers of the first seed that has a mailbox server, or the public ones if no bootstrap peer is a seed. It blocks.
     *
     * @param timeout the time for the last candidate
     * @throws PeerException with {@code UNREACHABLE} if a candidate does not respond or is a seed without a mailbox server
     */
    static TransferServers find(Peer peer, List<Multiaddr> candidates, Duration timeout) {
        List<String> problems = new ArrayList<>();
        for (Multiaddr candidate : candidates) {
            try {
                Duration time = candidate.equals(candidates.getLast()) ? timeout : TURN;
                Optional<TransferServers> found = ask(peer.connect(candidate, time));
                if (found.isPresent()) {
                    return found.get();
                }
            } catch (PeerException e) {
                if (e.code() == PeerException.Code.INTERRUPTED || peer.isClosed()) {
                    throw e;
                }
                problems.add("the seed " + candidate
                        + (e.code() == PeerException.Code.UNSUPPORTED
                                ? " has no mailbox server; run it as 'starling seed --all'"
                                : " does not respond (" + e.getMessage() + ")"));
            }
        }
        if (problems.isEmpty()) {
            return PUBLIC;
        }
        throw new PeerException(
                PeerException.Code.UNREACHABLE,
                String.join("; ", problems) + ". A peer with a seed uses no public server, unless you "
                        + SettingHint.MAILBOX_SERVER.after("name " + TransferOptions.PUBLIC_SERVER));
    }

    /** Returns empty if the peer is not a seed. */
    private static Optional<TransferServers> ask(Connection seed) {
        List<String> protocols = seed.identified()
                .await(TURN)
                .orElseThrow(() -> new PeerException(PeerException.Code.TIMEOUT, "it has not identified itself"))
                .message()
                .protocols();
        boolean hasDirectory = protocols.contains(ServiceDirectory.PROTOCOL);
        ServiceDirectory services =
                hasDirectory ? ServiceDirectory.query(seed, TURN) : new ServiceDirectory(0, 0, 0, "", "");
        String host = seed.remoteAddress().components().getFirst().text();
        Optional<TransitAddress> relay = services.transitPort() == 0 || seed.relayed()
                ? Optional.empty()
                : Optional.of(new TransitAddress(host, services.transitPort()));
        List<URI> addresses = new ArrayList<>();
        // Unlike a stream, a WebSocket survives a restart with a new peer id. But a firewall may block its port.
        if (services.mailboxPort() != 0 && !seed.relayed()) {
            String authority = (host.contains(":") ? "[" + host + "]" : host) + ":" + services.mailboxPort();
            addresses.add(URI.create("ws://" + authority + "/v1"));
        }
        if (protocols.contains(MailboxUrl.STREAM_PROTOCOL)) {
            addresses.add(TextStreams.url(seed.remote(), MailboxUrl.STREAM_PROTOCOL));
        }
        if (!addresses.isEmpty()) {
            return Optional.of(new TransferServers(addresses, relay));
        }
        if (hasDirectory) {
            throw new PeerException(PeerException.Code.UNSUPPORTED, "it does not run that service");
        }
        return Optional.empty();
    }
}
