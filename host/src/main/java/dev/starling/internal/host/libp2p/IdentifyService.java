package dev.starling.internal.host.libp2p;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.encoding.PeerId;
import dev.starling.identity.SignedEnvelope;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.libp2p.identify.IdentifyInterner;
import dev.starling.internal.host.libp2p.identify.IdentifyPushState;
import dev.starling.internal.host.libp2p.identify.LocalIdentifyInfo;
import dev.starling.internal.host.libp2p.identify.PeerRecordCache;
import dev.starling.internal.host.libp2p.resources.ConnectionResources;
import dev.starling.internal.libp2p.identify.IdentifyReceiver;
import dev.starling.internal.libp2p.identify.IdentifySender;
import dev.starling.libp2p.IdentifyMessage;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.StreamUse;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Runs the identify and identify-push protocols (identify/README.md) on the event loop of each connection. Their state is part of the
 * connection, so the host calls this service directly, before the other protocols.
 */
final class IdentifyService {
    /** The number of repetitions of a request or a push. */
    private static final int RETRIES_MAX = 4;
    /** The delay before the first repetition of a request. It doubles each time, and a push waits twice as long. */
    private static final long BACKOFF_NS = 250_000_000L;

    private final LocalIdentifyInfo self;
    private final PeerRecordCache records;

    /** @param records the cache that verifies signed peer records */
    IdentifyService(LocalIdentifyInfo self, PeerRecordCache records) {
        this.self = self;
        this.records = records;
    }

    /** Registers the handlers of both protocols. */
    void serve(ProtocolRegistry protocols) {
        protocols.serve(IdentifyMessage.PROTOCOL, new InboundStreamHandler.NonBlocking(this::respond));
        protocols.serve(IdentifyMessage.PUSH_PROTOCOL, new InboundStreamHandler.NonBlocking(this::receivePush));
    }

    private StreamUse<?> receivePush(HostedConnection connection) {
        return new StreamUse<>(new IdentifyReceiver(), new IdentifyResult(connection, /* pushed= */ true, 0));
    }

    private IdentifyMessage message(HostedConnection connection) {
        return self.message(
                connection.remoteAddress(), connection.host().protocols().restrictedIds(connection.remote()));
    }

    private StreamUse<?> respond(HostedConnection connection) {
        connection.pushState().version = self.version();
        return new StreamUse<>(new IdentifySender(message(connection)), new ResponseResult());
    }

    /** A response stays open for a round trip, in which it must not keep a host at its limit from replacing the connection. */
    private static final class ResponseResult implements StreamUse.Result<IdentifyMessage> {
        @Override
        public boolean isExpendable() {
            return true;
        }

        @Override
        public void ended(String code, String reason) {}
    }

    /** Sends the identify request on a new connection. */
    void opened(HostedConnection connection) {
        request(connection, 0);
    }

    private void request(HostedConnection connection, int retries) {
        connection.open(
                List.of(IdentifyMessage.PROTOCOL),
                new StreamUse<>(new UntimedReceiver(), new IdentifyResult(connection, /* pushed= */ false, retries)));
    }

    /**
     * Waits for the response as long as the connection lasts, because relays and DHT servers cannot be used without it.
     */
    private static final class UntimedReceiver implements Machine<LayerInput, LayerOutput<IdentifyMessage>> {
        private final IdentifyReceiver receiver = new IdentifyReceiver();

        @Override
        public void handle(LayerInput input, Env<? super LayerOutput<IdentifyMessage>> env) {
            if (!(input instanceof LayerInput.Tick)) {
                receiver.handle(input, env);
            }
        }

        @Override
        public long deadlineNs() {
            return Env.NEVER;
        }
    }

    /** Pushes a change of the host's addresses or protocols. May be called from any thread. */
    void hostChanged(Collection<HostedConnection> connections) {
        connections.forEach(connection -> connection.loop().execute(() -> pushIfChanged(connection)));
    }

    /**
     * Pushes the current state if it has changed and the remote peer supports pushes. Only one push is in flight at a
     * time, because js-libp2p rejects a second one.
     */
    private void pushIfChanged(HostedConnection connection) {
        IdentifyPushState pushState = connection.pushState();
        int now = self.version();
        if (pushState.pushing
                || pushState.version == now
                || !connection.supportsProtocol(IdentifyMessage.PUSH_PROTOCOL)) {
            return;
        }
        pushState.pushing = true;
        connection.open(
                List.of(IdentifyMessage.PUSH_PROTOCOL),
                new StreamUse<>(new IdentifySender(message(connection)), new PushResult(connection, now)));
    }

    /** Handles the result of a push. */
    private final class PushResult implements StreamUse.Result<IdentifyMessage> {
        private final HostedConnection connection;
        private final int version;

        PushResult(HostedConnection connection, int version) {
            this.connection = connection;
            this.version = version;
        }

        @Override
        public boolean isExpendable() {
            return true;
        }

        /** Called for every push stream, whether or not it succeeded. */
        @Override
        public void ended(String code, String reason) {
            IdentifyPushState pushState = connection.pushState();
            pushState.pushing = false;
            if (connection.hasEnded()) {
                return;
            }
            boolean arrived = code.equals(StreamUse.DONE);
            pushState.failed = arrived ? 0 : pushState.failed + 1;
            if (arrived || pushState.failed > RETRIES_MAX) {
                // After several failures, stop retrying until the next change.
                pushState.version = version;
                pushState.failed = 0;
                pushIfChanged(connection);
                return;
            }
            connection.host().count("push-again");
            LinkLoop loop = connection.loop();
            loop.timer(() -> pushIfChanged(connection)).at(loop.nowNs() + (BACKOFF_NS << pushState.failed));
        }
    }

    /** Receives the remote peer's identify message. */
    private final class IdentifyResult implements StreamUse.Result<IdentifyMessage> {
        private final HostedConnection connection;
        private final boolean pushed;
        private final int retries;

        IdentifyResult(HostedConnection connection, boolean pushed, int retries) {
            this.retries = retries;
            this.connection = connection;
            this.pushed = pushed;
        }

        @Override
        public void ready(IdentifyMessage message) {
            boolean foreign =
                    message.key().isPresent() && !message.key().get().peerId().equals(connection.remote());
            // The field is optional (identify/README.md), because the handshake has already authenticated the key.
            if (foreign) {
                ended("identify-key", "the key in its identify message differs from the key of its handshake");
                return;
            }
            connection.onIdentify(
                    IdentifyInterner.of(message, connection.remoteKey(), self),
                    isValidRecord(message.record(), connection.remote()),
                    pushed);
            pushIfChanged(connection);
        }

        private boolean isValidRecord(Optional<SignedEnvelope> record, PeerId remote) {
            try {
                return record.isPresent() && records.open(record.get()).peerId().equals(remote);
            } catch (IllegalArgumentException e) {
                return false;
            }
        }

        @Override
        public void ended(String code, String reason) {
            if (!pushed && isWorthRepeating(code)) {
                LinkLoop loop = connection.loop();
                loop.timer(() -> request(connection, retries + 1)).at(loop.nowNs() + (BACKOFF_NS << retries));
            } else if (!pushed) {
                connection.onIdentifyFailed(code, reason);
            }
            connection.host().count(code);
        }

        /** A host at one of its limits resets a stream. Without another request, no protocol would ever use this connection. */
        private boolean isWorthRepeating(String code) {
            return retries < RETRIES_MAX
                    && connection.isOpen()
                    && !connection.identified().isDone()
                    && (CloseCode.RESET.isWithAnyDetail(code) || code.equals(ConnectionResources.CODE));
        }
    }
}
