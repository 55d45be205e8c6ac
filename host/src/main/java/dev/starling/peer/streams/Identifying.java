package dev.starling.peer.streams;

import dev.starling.encoding.PeerId;
import dev.starling.identify.IdentifyMessage;
import dev.starling.identify.IdentifyReceiver;
import dev.starling.identify.IdentifySender;
import dev.starling.identity.SignedEnvelope;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.peer.streams.known.OpenedRecords;
import dev.starling.peer.streams.self.SelfDescription;
import dev.starling.peer.streams.self.SharedWords;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Identify and its push on the connections of a host (identify/README.md). On each connection's loop. */
final class Identifying implements HostProtocol {
    private static final int PUSHES_MAX = 4;
    /** Half of what the second try waits. */
    private static final long PUSH_AGAIN_NS = 250_000_000L;

    private final SelfDescription self;
    private final OpenedRecords records;
    private volatile @Nullable ProtocolHost host;

    /** @param records takes those whose signatures hold */
    Identifying(SelfDescription self, OpenedRecords records) {
        this.self = self;
        this.records = records;
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(
                IdentifyMessage.PROTOCOL,
                this::answer,
                IdentifyMessage.PUSH_PROTOCOL,
                connection -> new StreamUse<>(new IdentifyReceiver(), new Heard(own(connection), true)));
    }

    /** What is known of the other side is part of its connection, which is why this protocol knows more of it than others do. */
    private static HostedConnection own(HostConnection connection) {
        return (HostedConnection) connection;
    }

    private StreamUse<?> answer(HostConnection connection) {
        own(connection).selfTold().version = self.version();
        return StreamUse.of(new IdentifySender(self.message(connection.remoteAddress())));
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
    }

    /** Asks a new connection what it is. */
    @Override
    public void opened(HostConnection connection) {
        connection.open(
                List.of(IdentifyMessage.PROTOCOL),
                new StreamUse<>(new IdentifyReceiver(), new Heard(own(connection), false)));
    }

    @Override
    public void hostChanged() {
        ProtocolHost present = host;
        if (present != null) {
            present.connections().forEach(connection -> connection.loop().execute(() -> look(own(connection))));
        }
    }

    /**
     * Tells the other side what has changed since it was last told, if it has said that it wants to know: one push at a time,
     * as js-libp2p accepts no second one, and the state as it is by then.
     */
    private void look(HostedConnection connection) {
        SelfTold told = connection.selfTold();
        int now = self.version();
        if (told.pushing || told.version == now || !connection.speaks(IdentifyMessage.PUSH_PROTOCOL)) {
            return;
        }
        told.pushing = true;
        connection.open(
                List.of(IdentifyMessage.PUSH_PROTOCOL),
                new StreamUse<>(
                        new IdentifySender(self.message(connection.remoteAddress())), new Pushed(connection, now)));
    }

    /** Learns how a push has ended. */
    private final class Pushed implements StreamUse.Result<IdentifyMessage> {
        private final HostedConnection connection;
        private final int version;

        Pushed(HostedConnection connection, int version) {
            this.connection = connection;
            this.version = version;
        }

        /** Every stream comes to this in the end. */
        @Override
        public void ended(String code, String reason) {
            SelfTold told = connection.selfTold();
            told.pushing = false;
            if (connection.isOver()) {
                return;
            }
            boolean arrived = code.equals(StreamUse.DONE);
            told.failed = arrived ? 0 : told.failed + 1;
            if (arrived || told.failed > PUSHES_MAX) {
                // Whoever does not take it after several times learns of the next change.
                told.version = version;
                told.failed = 0;
                look(connection);
                return;
            }
            connection.host().count("push-again");
            LinkLoop loop = connection.loop();
            loop.timer(() -> look(connection)).at(loop.nowNs() + (PUSH_AGAIN_NS << told.failed));
        }
    }

    /** Takes what the other side says of itself. */
    private final class Heard implements StreamUse.Result<IdentifyMessage> {
        private final HostedConnection connection;
        private final boolean pushed;

        Heard(HostedConnection connection, boolean pushed) {
            this.connection = connection;
            this.pushed = pushed;
        }

        @Override
        public void ready(IdentifyMessage message) {
            boolean foreign =
                    message.key().isPresent() && !message.key().get().peerId().equals(connection.remote());
            // The field is optional (identify/README.md): the key has been proven.
            if (foreign) {
                ended("identify-key", "the key it names is not the one it has proven");
                return;
            }
            connection.told(
                    SharedWords.of(message, connection.remoteKey(), self),
                    isOwn(message.record(), connection.remote()),
                    pushed);
            look(connection);
        }

        private boolean isOwn(Optional<SignedEnvelope> record, PeerId remote) {
            try {
                return record.isPresent() && records.open(record.get()).peerId().equals(remote);
            } catch (IllegalArgumentException e) {
                return false;
            }
        }

        @Override
        public void ended(String code, String reason) {
            if (!pushed) {
                connection.notTold(code, reason);
            }
            connection.host().count(code);
        }
    }
}
