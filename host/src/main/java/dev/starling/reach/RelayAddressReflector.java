package dev.starling.reach;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.nat.holepunch.ObservedAddressReply;
import dev.starling.internal.nat.holepunch.PathSignallingStream;
import dev.starling.internal.nat.stun.StunServerMachine;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Helps a relay's clients to connect directly. It answers STUN on two UDP ports, and sends each end of a circuit the
 * observed address of the other end.
 */
final class RelayAddressReflector {
    private static final int DATAGRAM_BYTES_MAX = 1500;
    private static final int OBSERVED_MAX = 2;
    private static final int ADVERTISED_MAX = 16;

    /** Tests whether the relay has a circuit between two peers. */
    private final BiPredicate<PeerId, PeerId> hasCircuit;

    private final Map<PeerId, List<Multiaddr>> advertised = new HashMap<>();
    private @Nullable ProtocolHost host;
    private @Nullable DatagramRun<Void> reflectors;
    private List<Integer> ports;

    /** @param ports the ports of a separate STUN server, or an empty list to open sockets */
    RelayAddressReflector(BiPredicate<PeerId, PeerId> hasCircuit, List<Integer> ports) {
        this.hasCircuit = hasCircuit;
        this.ports = List.copyOf(ports);
    }

    /** Opens the STUN sockets unless there is a separate server. */
    synchronized void begin(ProtocolHost given) {
        host = given;
        if (!ports.isEmpty()) {
            return;
        }
        // Clients send to the IPv4 address at which they have reached the relay.
        Endpoint local = new Endpoint(
                InternalHost.of(given)
                        .listenIp()
                        .address()
                        .filter(IpAddress::v4)
                        .orElse(IpAddress.ANY),
                0);
        Machine<DatagramInput<Void>, DatagramOutput<Void>> machine =
                new StunServerMachine(StunServerMachine.Config.DEFAULT);
        try {
            DatagramRun<Void> run = given.datagrams()
                    .open(new DatagramJob<>(
                                    "reflectors",
                                    machine,
                                    List.of(local, local),
                                    DATAGRAM_BYTES_MAX,
                                    event -> {},
                                    e -> given.incrementCounter("reflectors-broken"))
                            .asServer());
            reflectors = run;
            ports = List.of(run.local(0).port(), run.local(1).port());
            given.spawn("starling-reflectors", run::begin);
        } catch (PeerException noSocket) {
            // Clients then rely on what they can find out themselves.
            given.incrementCounter("reflectors-not-open");
        }
    }

    void end() {
        DatagramRun<Void> run;
        synchronized (this) {
            run = reflectors;
        }
        // Closing waits for the socket's loop, so it happens outside the monitor.
        if (run != null) {
            run.close();
        }
    }

    private synchronized ObservedAddressReply about(PeerId asker, Optional<PeerId> peer) {
        List<Multiaddr> observed = peer.filter(one -> hasCircuit.test(asker, one))
                .map(this::observedAddresses)
                .orElse(List.of());
        Optional<IpAddress> at = observed.stream()
                .flatMap(address -> address.endpoint().stream())
                .map(Endpoint::ip)
                .findFirst();
        return new ObservedAddressReply(ports, at, observed);
    }

    /**
     * Returns a peer's observed addresses. An address that the peer advertises is preferred if it has the same IP
     * address, because the peer knows its port better. May be called from any thread.
     */
    synchronized List<Multiaddr> observedAddresses(PeerId peer) {
        ProtocolHost present = host;
        return present == null
                ? List.of()
                : present.connections().stream()
                        .filter(connection -> connection.remote().equals(peer) && !connection.relayed())
                        .map(HostConnection::remoteAddress)
                        .map(seen -> advertised.getOrDefault(peer, List.of()).stream()
                                .filter(own -> alike(own, seen))
                                .findFirst()
                                .orElse(seen))
                        .distinct()
                        .limit(OBSERVED_MAX)
                        .toList();
    }

    private static boolean alike(Multiaddr own, Multiaddr seen) {
        return own.components().getFirst().equals(seen.components().getFirst())
                && own.has(MultiaddrProtocol.UDP) == seen.has(MultiaddrProtocol.UDP);
    }

    /** Records the listen addresses of a connected peer. */
    synchronized void recordListenAddresses(PeerId peer, List<Multiaddr> at) {
        advertised.put(peer, at.stream().limit(ADVERTISED_MAX).toList());
    }

    /** Removes a disconnected peer. */
    synchronized void disconnected(PeerId peer) {
        advertised.remove(peer);
    }

    private synchronized LinkLoop home() {
        return Objects.requireNonNull(host).eventLoop();
    }

    /** Serves a query stream. Runs on the connection's event loop. */
    StreamUse<?> serveStream(HostConnection connection) {
        return new StreamUse<>(new PathSignallingStream(), new StreamUse.Result<Boolean>() {
            private @Nullable OpenedStream stream;

            @Override
            public void opened(OpenedStream open) {
                stream = open;
            }

            @Override
            public void received(ByteBuffer data) {
                byte[] query = new byte[data.remaining()];
                data.get(query);
                // Go through the host's event loop, so that the client's earlier circuit request is handled first.
                home().execute(() -> connection.loop().execute(() -> {
                    OpenedStream open = stream;
                    // One response ends the stream, however many queries arrive.
                    stream = null;
                    if (open != null) {
                        answer(open, Bytes.wrap(query));
                    }
                }));
            }

            private void answer(OpenedStream open, Bytes query) {
                try {
                    open.write(PathSignallingStream.framed(
                            about(connection.remote(), ObservedAddressReply.requestedPeer(query))
                                    .encoded()));
                    open.finish();
                } catch (IllegalArgumentException malformed) {
                    open.reset();
                }
            }

            @Override
            public void ended(String code, String reason) {
                stream = null;
            }
        });
    }
}
