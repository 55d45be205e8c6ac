package dev.starling.reach;

import dev.starling.config.YamuxConfig;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.host.DefaultPending;
import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.host.protocol.Traffic;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.host.transport.ConnectionProgress;
import dev.starling.internal.libp2p.swarm.ConnectionSetup;
import dev.starling.internal.libp2p.swarm.MultiplexedStreams;
import dev.starling.libp2p.IdentifyMessage;
import dev.starling.peer.Connection;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamUse;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** An identified connection of a {@link ScriptedHost}. The test plays the remote end of its streams. */
final class ScriptedConnection {
    private static final ConnectionSetup UNUSED_SETUP = new ConnectionSetup(
            true,
            List.of(new ConnectionSetup.Security("/none", () -> (input, env) -> {})),
            id -> false,
            YamuxConfig.DEFAULT,
            1);

    /** The streams that the host has opened, and that the test has not answered. */
    final Deque<StreamUse<?>> streams = new ArrayDeque<>();

    final Deque<StreamUse<?>> probes = new ArrayDeque<>();
    final HostConnection api;
    private final ManualLoop loop;
    boolean open = true;

    ScriptedConnection(ManualLoop loop, long number, Multiaddr remote, boolean outbound, IdentifyMessage identify) {
        this.loop = loop;
        Traffic traffic = new Traffic(loop);
        traffic.onSilence(() -> {});
        Pending<Connection.Identified> identified = new DefaultPending<>(new NoWaiting());
        identified.complete(new Connection.Identified(identify, /* recordVerified= */ false));
        ConnectionProgress progress =
                new ConnectionProgress(loop, new MultiplexedStreams(UNUSED_SETUP), false, () -> 0);
        api = (HostConnection) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {InternalConnection.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "number" -> number;
                    case "remote" -> remote.peerId().orElseThrow();
                    case "remoteAddress" -> remote.withoutPeerId().orElseThrow();
                    case "localAddress" -> Multiaddr.parse("/ip4/192.168.1.2/tcp/4001");
                    case "relayed" -> remote.has(MultiaddrProtocol.P2P_CIRCUIT);
                    case "outbound" -> outbound;
                    case "isOpen" -> open;
                    case "close" -> {
                        open = false;
                        yield null;
                    }
                    case "relayLimit" -> Optional.empty();
                    case "muxer" -> "/yamux/1.0.0";
                    case "progress" -> progress;
                    case "setSuperseded" -> null;
                    case "successor" -> proxy;
                    case "replacement", "retire", "undecorated" ->
                        InvocationHandler.invokeDefault(proxy, method, arguments);
                    case "streamCount" -> streams.size();
                    case "loop" -> loop;
                    case "activityMonitor" -> traffic;
                    case "identified" -> identified;
                    case "supportsProtocol" -> identify.protocols().contains((String) arguments[0]);
                    case "equals" -> arguments[0] instanceof Connection other && other.number() == number;
                    case "open" -> {
                        StreamUse<?> use = (StreamUse<?>) arguments[1];
                        (use.result().isBackground() ? probes : streams).add(use);
                        yield ScriptedHost.inert(OpenedStream.class);
                    }
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    /** Completes the oldest stream with the result of its state machine. */
    @SuppressWarnings("unchecked") // The test knows the stream's protocol.
    <R> void respond(R result) {
        ((StreamUse<R>) streams.getFirst()).result().ready(result);
        endStream(StreamUse.DONE);
    }

    /** Responds on the newest probe stream. */
    void answerProbe() {
        InternalConnection.of(api).activityMonitor().recordReceive();
        probes.getLast().result().received(ByteBuffer.wrap(new byte[] {1, 1}));
        loop.runDue();
    }

    void endStream(String code) {
        streams.removeFirst().result().ended(code, "the reason for " + code);
        loop.runDue();
    }

    private static final class NoWaiting implements WaitPoint {
        @Override
        public boolean await(BooleanSupplier done, Duration timeout) {
            return done.getAsBoolean();
        }

        @Override
        public void signal() {}
    }
}
