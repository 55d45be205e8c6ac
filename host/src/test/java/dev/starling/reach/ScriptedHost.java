package dev.starling.reach;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.host.flow.ListenIp;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.problems.ProblemLog;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.libp2p.IdentifyMessage;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A host with only the protocols under test, so that no other mechanism hides their failure. The test decides the outcome of each dial. */
final class ScriptedHost {
    /** A call of one of the host's connect methods. */
    record Dial(String method, List<Multiaddr> addresses, ProtocolHost.ConnectCallback answer) {
        void fail() {
            answer.failed(new PeerException(PeerException.Code.UNREACHABLE, "no route"));
        }
    }

    final ManualLoop loop = new ManualLoop();
    final List<Multiaddr> publicAddresses = new ArrayList<>();
    final Set<PeerId> bootstrapPeers = new HashSet<>();
    final Set<PeerId> protectedPeers = new HashSet<>();
    final Deque<Dial> dials = new ArrayDeque<>();
    final List<Multiaddr> acceptedPunches = new ArrayList<>();
    final List<String> counted = new ArrayList<>();
    final List<String> logged = new ArrayList<>();
    /** The protocols that are told of connections. */
    final List<HostProtocol> protocols = new CopyOnWriteArrayList<>();

    final ProtocolHost api = (ProtocolHost) Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {InternalHost.class},
            (proxy, method, arguments) -> invoke(method.getName(), arguments));

    private final Map<String, List<Multiaddr>> external = new TreeMap<>();
    private final List<HostConnection> connections = new ArrayList<>();
    private long numbers;

    static PeerId peer(int number) {
        return Identity.generate(new Random(number)).peerId();
    }

    /** Returns an instance of an interface whose methods do nothing. */
    static Object inert(Class<?> type) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> null);
    }

    <T extends HostProtocol> T add(T protocol) {
        protocols.add(protocol);
        protocol.transports(api);
        protocol.begin(api);
        return protocol;
    }

    static IdentifyMessage identify(List<Multiaddr> listening, String... supported) {
        return new IdentifyMessage(
                Optional.empty(),
                listening,
                List.of(supported),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    List<Multiaddr> advertised() {
        return external.values().stream().flatMap(List::stream).toList();
    }

    ScriptedConnection open(Multiaddr remote, boolean outbound, List<Multiaddr> listening, String... supported) {
        return open(remote, outbound, identify(listening, supported));
    }

    ScriptedConnection open(Multiaddr remote, boolean outbound, IdentifyMessage identify) {
        ScriptedConnection connection = new ScriptedConnection(loop, ++numbers, remote, outbound, identify);
        if (find(connection.api.remote()).isEmpty()) {
            protocols.forEach(protocol -> protocol.connected(connection.api.remote()));
        }
        connections.add(connection.api);
        protocols.forEach(protocol -> protocol.opened(connection.api));
        Connection.Identified identified =
                connection.api.identified().await(Duration.ZERO).orElseThrow();
        protocols.forEach(protocol -> protocol.identified(connection.api, identified));
        loop.runDue();
        return connection;
    }

    void close(ScriptedConnection connection) {
        connection.open = false;
        connections.remove(connection.api);
        for (HostProtocol protocol : protocols) {
            if (find(connection.api.remote()).isEmpty()) {
                protocol.disconnected(connection.api.remote());
            } else {
                protocol.onPartialDisconnect(connection.api);
            }
        }
        loop.runDue();
    }

    private Optional<HostConnection> find(PeerId peer) {
        return connections.stream().filter(one -> one.remote().equals(peer)).findFirst();
    }

    private @Nullable Object invoke(String method, Object[] arguments) {
        return switch (method) {
            case "eventLoop" -> loop;
            case "identity" -> Identity.generate(new Random(0));
            case "connections" -> List.copyOf(connections);
            case "addresses" -> List.of(Multiaddr.parse("/ip4/192.168.1.2/tcp/4001"));
            case "addressesFor" -> List.copyOf(publicAddresses);
            case "bootstrap" -> bootstrapPeers.stream().map(Multiaddr::of).toList();
            case "isBootstrapPeer" -> bootstrapPeers.contains((PeerId) arguments[0]);
            case "problems" -> new ProblemLog((level, message) -> logged.add(message));
            case "reached" -> {
                new ProblemLog((level, message) -> logged.add(message))
                        .limits()
                        .reached((Limit) arguments[0], loop.nowNs());
                yield null;
            }
            case "listenIp" -> ListenIp.NONE;
            case "bootstrapProblem" -> Optional.empty();
            case "hide", "withdraw", "onBootstrapRelayLost", "onNetworkChange" -> null;
            case "incrementCounter" -> counted.add((String) arguments[0]);
            case "setExternalAddresses" -> external.put((String) arguments[0], addresses(arguments[1]));
            case "protect" ->
                (boolean) arguments[2]
                        ? protectedPeers.add((PeerId) arguments[0])
                        : protectedPeers.remove((PeerId) arguments[0]);
            case "findProtocol" ->
                protocols.stream().filter(((Class<?>) arguments[0])::isInstance).findFirst();
            case "add" -> {
                add((HostProtocol) arguments[0]);
                yield null;
            }
            case "datagrams" -> inert(DatagramDriver.class);
            case "acceptHolePunch" -> {
                acceptedPunches.add((Multiaddr) arguments[0]);
                yield (Dialing) () -> acceptedPunches.remove((Multiaddr) arguments[0]);
            }
            case "connect", "connectUntrusted", "connectDirectly" -> {
                Dial dial = new Dial(method, addresses(arguments[1]), (ProtocolHost.ConnectCallback)
                        arguments[arguments.length - 1]);
                loop.execute(() -> find((PeerId) arguments[0])
                        .filter(existing -> !method.equals("connectDirectly"))
                        .ifPresentOrElse(dial.answer()::connected, () -> dials.add(dial)));
                yield null;
            }
            default -> throw new UnsupportedOperationException(method);
        };
    }

    private static List<Multiaddr> addresses(Object list) {
        return ((List<?>) list).stream().map(Multiaddr.class::cast).toList();
    }
}
