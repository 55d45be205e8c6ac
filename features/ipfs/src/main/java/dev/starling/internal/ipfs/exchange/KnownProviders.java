package dev.starling.internal.ipfs.exchange;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The providers that the application has named. They are dialed again whenever a session searches. Confined to the host's event loop. */
final class KnownProviders {
    private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(30);

    private static final class Provider {
        @Nullable
        Connection connection;

        @Nullable
        String failure;

        boolean dialing;
    }

    private final ProtocolHost host;
    private final Map<Multiaddr, Provider> providers = new LinkedHashMap<>();

    KnownProviders(ProtocolHost host) {
        this.host = host;
    }

    void add(Multiaddr address, Pending<Connection> result) {
        dial(address, providers.computeIfAbsent(address, unknown -> new Provider()), result);
    }

    void reconnect() {
        providers.forEach((address, provider) -> {
            if (!provider.dialing && (provider.connection == null || !provider.connection.isOpen())) {
                dial(address, provider, host.pending());
            }
        });
    }

    /** Returns a sentence for each provider that cannot be asked. */
    List<String> problems(BitswapPeers peers) {
        List<String> problems = new ArrayList<>();
        providers.forEach((address, provider) -> {
            Connection connection = provider.connection;
            if (connection != null && connection.isOpen()) {
                peers.obstacle(connection.remote())
                        .ifPresent(reason -> problems.add(address + " is not asked, because " + reason));
            } else {
                problems.add(provider.failure == null ? address + " has not accepted a connection" : provider.failure);
            }
        });
        return problems;
    }

    private void dial(Multiaddr address, Provider provider, Pending<Connection> result) {
        provider.dialing = true;
        ProtocolHost.ConnectCallback answer = new ProtocolHost.ConnectCallback() {
            @Override
            public void connected(HostConnection connection) {
                provider.dialing = false;
                provider.connection = connection;
                provider.failure = null;
                host.protect(connection.remote(), "ipfs-provider", true);
                result.complete(connection);
            }

            @Override
            public void failed(PeerException cause) {
                provider.dialing = false;
                provider.failure = cause.getMessage();
                result.fail(cause);
            }
        };
        address.peerId()
                .ifPresentOrElse(
                        peer -> host.connectOrSearch(
                                peer,
                                address.withoutPeerId().stream().toList(),
                                Optional.empty(),
                                DIAL_TIMEOUT,
                                answer),
                        () -> host.connectToAnyPeerAt(address, DIAL_TIMEOUT, answer));
    }
}
