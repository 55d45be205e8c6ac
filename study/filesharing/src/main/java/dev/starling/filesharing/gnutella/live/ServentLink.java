package dev.starling.filesharing.gnutella.live;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.filesharing.gnutella.GnutellaCodec;
import dev.starling.filesharing.gnutella.GnutellaMessage;
import dev.starling.filesharing.gnutella.handshake.Agreed;
import dev.starling.filesharing.gnutella.handshake.DeflatedMessages;
import dev.starling.filesharing.gnutella.handshake.HandshakeMachine;
import dev.starling.internal.host.driver.LoopEnv;
import dev.starling.internal.host.runner.ByteLink;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkLoop;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The phases of one Gnutella connection: protocol detection, the handshake, and messages. */
final class ServentLink {
    /** The servent that owns a connection. */
    interface Owner {
        /** Creates the local side of the handshake, with the servent's current role and load. */
        HandshakeMachine handshake(Link link);

        /** Returns whether the handshake shows that the servent has connected to itself. */
        boolean isSelf(HandshakeMachine handshake);

        /**
         * Called when the handshake is complete. Returns the link's number.
         *
         * @param deflated the compressor for outbound messages, or null
         */
        int agreed(ByteLink link, Agreed agreed, HandshakeMachine handshake, @Nullable DeflatedMessages deflated);

        /** Called when the handshake has failed. */
        void refused(ByteLink link, String why, HandshakeMachine handshake);

        /** Handles the GIV line of a push connection. Returns null if none was requested. */
        ByteLink.@Nullable Handler called(String words);

        void received(int number, GnutellaMessage message);

        /** Called when the link has closed. The number is empty if the handshake did not complete. */
        void gone(ByteLink link, Optional<Integer> number);

        /** Returns the handler for a file request. */
        ByteLink.Handler upload();
    }

    private ServentLink() {}

    /** Returns the handler for an inbound connection, whose first bytes select a handshake or a file transfer. */
    static ByteLink.Handler inbound(Owner owner) {
        return new ProtocolDetector(owner);
    }

    /** Returns the handler for an outbound connection. */
    static ByteLink.Handler outbound(Owner owner, Link link) {
        return new Handshake(owner, link);
    }

    private record ProtocolDetector(Owner owner) implements ByteLink.Handler {
        private static final int ENOUGH = 4;

        @Override
        public void begin(ByteLink link) {
            link.abortAfter(HandshakeMachine.TIMEOUT);
        }

        @Override
        public void received(ByteLink link, ByteBuffer data) {
            if (data.remaining() < ENOUGH) {
                return;
            }
            byte[] first = new byte[ENOUGH];
            data.get(data.position(), first);
            String word = new String(first, StandardCharsets.ISO_8859_1);
            link.become(
                    switch (word) {
                        case "GET ", "HEAD" -> owner.upload();
                        case "GIV " -> new GivReader(owner);
                        default -> new Handshake(owner, link.link());
                    });
        }

        @Override
        public void closed(ByteLink link) {
            owner.gone(link, Optional.empty());
        }
    }

    /** Reads {@code GIV INDEX:SERVENT/NAME} and an empty line. The downloader's requests follow. */
    private record GivReader(Owner owner) implements ByteLink.Handler {
        private static final int WORDS_MAX = 1_024;

        @Override
        public void begin(ByteLink link) {
            link.abortAfter(HandshakeMachine.TIMEOUT);
        }

        @Override
        public void received(ByteLink link, ByteBuffer data) {
            for (int at = data.position() + 1; at < data.limit(); at++) {
                if (data.get(at) == '\n' && data.get(at - 1) == '\n') {
                    byte[] words = new byte[at - 1 - data.position()];
                    data.get(words).position(at + 1);
                    ByteLink.Handler next = owner.called(new String(words, StandardCharsets.UTF_8));
                    if (next == null) {
                        link.abort();
                    } else {
                        link.become(next);
                    }
                    return;
                }
            }
            if (data.remaining() > WORDS_MAX) {
                throw new IllegalArgumentException("more than " + WORDS_MAX + " bytes behind GIV");
            }
        }

        @Override
        public void closed(ByteLink link) {
            owner.gone(link, Optional.empty());
        }
    }

    private static final class Handshake implements ByteLink.Handler {
        private static final Duration LINGER = Duration.ofSeconds(2);

        private final Owner owner;
        private final HandshakeMachine machine;
        private LinkLoop.@Nullable Timer timer;
        private boolean failed;

        Handshake(Owner owner, Link link) {
            this.owner = owner;
            machine = owner.handshake(link);
        }

        @Override
        public void begin(ByteLink link) {
            timer = link.loop().timer(() -> {
                if (failed) {
                    link.abort();
                } else {
                    handle(link, new LayerInput.Tick());
                }
            });
            handle(link, new LayerInput.Begin());
        }

        @Override
        public void received(ByteLink link, ByteBuffer data) {
            handle(link, new LayerInput.FromBelow(data));
        }

        @Override
        public void closed(ByteLink link) {
            if (timer != null) {
                timer.at(Env.NEVER);
            }
            owner.gone(link, Optional.empty());
        }

        private void handle(ByteLink link, LayerInput input) {
            machine.handle(
                    input,
                    new LoopEnv<LayerOutput<Agreed>>(link.loop(), output -> perform(link, output)).refreshTime());
            if (timer != null) {
                timer.at(failed ? link.loop().nowNs() + LINGER.toNanos() : machine.deadlineNs());
            }
        }

        private ByteLink.Handler agreed(ByteLink link, Agreed agreed) {
            @Nullable
            DeflatedMessages stream =
                    machine.sendsDeflated() || machine.receivesDeflated() ? new DeflatedMessages() : null;
            int number = owner.agreed(link, agreed, machine, machine.sendsDeflated() ? stream : null);
            return new Messages(owner, number, stream, machine.receivesDeflated());
        }

        private void perform(ByteLink link, LayerOutput<Agreed> output) {
            switch (output) {
                case LayerOutput.Down<Agreed> o -> {
                    byte[] bytes = new byte[o.data().remaining()];
                    o.data().get(bytes);
                    link.send(bytes);
                }
                case LayerOutput.Ready<Agreed> o -> {
                    if (owner.isSelf(machine)) {
                        fail(link, "that is this peer's own address");
                    } else {
                        link.become(agreed(link, o.result()));
                    }
                }
                // Messages after the handshake remain in the buffer for the next handler.
                case LayerOutput.Up<Agreed> o -> {}
                case LayerOutput.End<Agreed> o -> {}
                case LayerOutput.Fail<Agreed> o -> fail(link, o.reason());
            }
        }

        private void fail(ByteLink link, String reason) {
            // The link stays open briefly, so that the remote side can read the rejection.
            failed = true;
            owner.refused(link, reason, machine);
            link.finish();
        }
    }

    /**
     * The message phase.
     *
     * @param stream the compression state, or null if neither direction is compressed
     */
    private record Messages(
            Owner owner, int number, @Nullable DeflatedMessages stream, boolean inflates) implements ByteLink.Handler {
        @Override
        public void received(ByteLink link, ByteBuffer data) {
            if (stream != null && inflates) {
                stream.inflate(data, message -> owner.received(number, message));
                return;
            }
            for (GnutellaMessage next = GnutellaCodec.read(data); next != null; next = GnutellaCodec.read(data)) {
                owner.received(number, next);
            }
        }

        @Override
        public void closed(ByteLink link) {
            if (stream != null) {
                synchronized (stream) {
                    stream.close();
                }
            }
            owner.gone(link, Optional.of(number));
        }
    }
}
