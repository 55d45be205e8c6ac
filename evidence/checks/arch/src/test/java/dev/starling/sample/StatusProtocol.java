package dev.starling.sample;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends a short status text to each connected peer, when it connects and whenever the text changes. Each update is one
 * stream, which carries the text in UTF-8 and is then closed. This class is thread-safe.
 */
final class StatusProtocol implements HostProtocol {
    static final String ID = "/example/status/1.0.0";
    static final int STATUS_BYTES_MAX = 100;

    private final ProtocolHost host;
    private final Map<PeerId, String> remoteStatuses = new ConcurrentHashMap<>();
    private volatile String localStatus;

    private StatusProtocol(ProtocolHost host, String status) {
        this.host = host;
        this.localStatus = status;
    }

    /** Adds the protocol to a running peer. */
    static StatusProtocol on(Peer peer, String status) {
        StatusProtocol protocol = new StatusProtocol(ProtocolHost.of(peer), status);
        protocol.host.add(protocol);
        return protocol;
    }

    /** Changes the local status, and sends it to all connected peers. */
    void setStatus(String status) {
        localStatus = status;
        host.connections().forEach(this::sendStatus);
    }

    /** Returns the last status that a connected peer has sent. */
    Optional<String> statusOf(PeerId peer) {
        return Optional.ofNullable(remoteStatuses.get(peer));
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(ID, this::receiveStatus);
    }

    @Override
    public void identified(HostConnection connection, Connection.Identified identify) {
        sendStatus(connection);
    }

    @Override
    public void disconnected(PeerId peer) {
        remoteStatuses.remove(peer);
    }

    private void sendStatus(HostConnection connection) {
        // A stream with a state machine is opened on its connection's event loop.
        connection.loop().execute(() -> {
            if (connection.supportsProtocol(ID)) {
                connection.open(List.of(ID), StreamUse.of(new Sender(localStatus)));
            }
        });
    }

    private StreamUse<String> receiveStatus(HostConnection connection) {
        return new StreamUse<>(new Receiver(), new StreamUse.Result<>() {
            @Override
            public void ready(String status) {
                remoteStatuses.put(connection.remote(), status);
            }

            @Override
            public void ended(String code, String reason) {
                if (!code.equals(StreamUse.DONE)) {
                    host.incrementCounter("status-failed");
                }
            }
        });
    }

    /** Writes one status and closes the stream for writing. Like every state machine, it does no IO itself. */
    private record Sender(String status) implements Machine<LayerInput, LayerOutput<String>> {
        @Override
        public void handle(LayerInput input, Env<? super LayerOutput<String>> env) {
            if (input instanceof LayerInput.Begin) {
                env.out(new LayerOutput.Down<>(UTF_8.encode(status)));
                env.out(new LayerOutput.End<>());
            }
        }
    }

    /** Reads one status up to the end of the stream. The remote peer is untrusted, so the size is limited. */
    private static final class Receiver implements Machine<LayerInput, LayerOutput<String>> {
        private final ByteBuffer status = ByteBuffer.allocate(STATUS_BYTES_MAX);

        @Override
        public void handle(LayerInput input, Env<? super LayerOutput<String>> env) {
            switch (input) {
                case LayerInput.FromBelow(ByteBuffer data)
                when data.remaining() > status.remaining() ->
                    env.out(new LayerOutput.Fail<>("too-long", "a status has at most " + STATUS_BYTES_MAX + " bytes"));
                case LayerInput.FromBelow(ByteBuffer data) -> status.put(data);
                case LayerInput.EndBelow() -> {
                    env.out(new LayerOutput.Ready<>(UTF_8.decode(status.flip()).toString()));
                    env.out(new LayerOutput.End<>());
                }
                default -> {}
            }
        }
    }
}
