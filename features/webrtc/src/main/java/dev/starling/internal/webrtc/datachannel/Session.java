package dev.starling.internal.webrtc.datachannel;

import dev.starling.core.Env;
import dev.starling.internal.webrtc.dtls.DtlsCertificate;
import dev.starling.internal.webrtc.dtls.DtlsCookies;
import dev.starling.internal.webrtc.dtls.DtlsMachine;
import dev.starling.internal.webrtc.dtls.Fingerprint;
import dev.starling.internal.webrtc.sctp.Delivery;
import dev.starling.internal.webrtc.sctp.SctpConfig;
import dev.starling.internal.webrtc.sctp.SctpMachine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The data channels between two peers, with the SCTP association and the DTLS connection below them. Commands only
 * queue their work, so a listener may call them. The owner calls {@link #flush} after commands and at
 * {@link #deadlineNs()}.
 */
public final class Session {
    /** The limit for the label and for the subprotocol of a channel. */
    public static final int LABEL_BYTES_MAX = 1024;
    /** The code of a session that either side has closed on purpose. */
    public static final String CLOSED = "closed";
    /** The counter for a message that was still queued when its session ended. */
    public static final String MESSAGE_UNSENT = "message-unsent";

    private static final int CHANNELS_MAX = 1024;
    /** Chromium and libdatachannel accept stream ids only below this, whatever the association permits. */
    private static final int STREAM_IDS = 1024;

    private static final long REST_NS = 2_000_000_000L;

    /** The payload protocol identifiers (RFC 8831 §8). An empty message is sent as one byte that is ignored. */
    private static final int TEXT = 51;

    private static final int BINARY = 53;
    private static final int EMPTY_TEXT = 56;
    private static final int EMPTY_BINARY = 57;

    /** Carries the datagrams of a session. */
    public interface Wire {
        /** Sends a datagram, whose array the wire then owns. */
        void transmit(byte[] datagram);

        /** Counts an event, such as a dropped packet. */
        void count(String name);
    }

    /** Receives the events of a session. */
    public interface Listener {
        /** Reports that channels can be opened, with the SHA-256 fingerprint of the remote certificate. */
        void connected(Fingerprint remote);

        /** Reports a channel that the remote peer has opened. */
        void opened(Channel channel);

        /** Delivers a message, whose array the listener then owns. */
        void received(Channel channel, byte[] message, boolean text);

        /** Reports that a message has left the send queue. Nothing is reported for a closing channel. */
        void dequeued(Channel channel, int bytes);

        /** Reports that the remote peer has closed a channel or confirmed its closing. All messages have arrived. */
        void closed(Channel channel);

        /** Reports the end of the session and of all its channels. No event follows. */
        void ended(String code, String reason);
    }

    private final boolean client;
    private final SctpConfig config;
    private final Wire wire;
    private final Listener listener;
    private final DtlsMachine dtls;
    private final Map<Integer, Channel> channels = new HashMap<>();
    private @Nullable SctpMachine sctp;
    private @Nullable Fingerprint remote;
    /** The environment of the current call, for the callbacks of the layers. */
    private @Nullable Env<?> env;

    private int lastId;
    private long restNs = Env.NEVER;
    private boolean established;
    private boolean closing;
    private boolean ended;

    /**
     * Creates a session.
     *
     * @param client whether this side is the DTLS client, which uses the even stream ids
     * @param trusted see {@link DtlsMachine#DtlsMachine}
     */
    public Session(
            boolean client,
            DtlsCertificate certificate,
            List<Fingerprint> trusted,
            SctpConfig config,
            Wire wire,
            Listener listener) {
        this.client = client;
        this.config = config;
        this.wire = wire;
        this.listener = listener;
        dtls = new DtlsMachine(client, certificate, trusted, new FromDtls());
        lastId = client ? 0 : -1;
    }

    /** Prepares a server for the hello that has passed the cookie exchange. */
    public void continueAfter(DtlsCookies.Verdict.Verified hello) {
        dtls.continueAfter(hello);
    }

    /** Starts the handshake, once the wire can carry datagrams. */
    public void start(Env<?> now) {
        env = now;
        dtls.start(now);
    }

    /** Handles a datagram, and returns whether it was new and authentic. */
    public boolean receive(byte[] datagram, Env<?> now) {
        env = now;
        restNs = now.nowNs() + REST_NS;
        return !ended && dtls.receive(datagram, now);
    }

    /** Runs the timers that are due, and sends what commands have queued. */
    public void flush(Env<?> now) {
        env = now;
        if (ended) {
            return;
        }
        dtls.tick(now);
        if (sctp != null) {
            sctp.flush(now.nowNs());
        }
        if (now.nowNs() >= restNs) {
            restNs = Env.NEVER;
            dtls.rest();
        }
    }

    /** Returns the time at which {@link #flush} must be called. */
    public long deadlineNs() {
        return ended ? Env.NEVER : Math.min(restNs, sctp == null ? dtls.deadlineNs() : sctp.deadlineNs());
    }

    // ---- commands, which require a connected session

    /** Returns the association, for its statistics and its receive window. */
    public SctpMachine association() {
        return Objects.requireNonNull(sctp, "the session is not connected");
    }

    /** Opens a channel, on which messages can be sent at once. Returns null if no stream id is free. */
    public @Nullable Channel open(String label, String protocol, Delivery delivery) {
        int ids = Math.min(STREAM_IDS, association().streams());
        // The ids are used in rotation, so that the remote peer has long released an id when it comes again.
        for (int tried = 0; tried < ids / 2 && channels.size() < CHANNELS_MAX && !closing; tried++) {
            lastId = lastId + 2 < ids ? lastId + 2 : (client ? 2 : 1);
            if (lastId < ids && !channels.containsKey(lastId) && !association().isResetting(lastId)) {
                Channel channel = new Channel(lastId, label, protocol, delivery);
                channels.put(lastId, channel);
                association().send(lastId, Dcep.PROTOCOL, Dcep.open(channel), Delivery.RELIABLE, 0);
                return channel;
            }
        }
        return null;
    }

    /** Adds a channel on which both applications have agreed, without DCEP. Returns null if the id is unusable. */
    public @Nullable Channel negotiate(int id, String label, String protocol, Delivery delivery) {
        if (id >= association().streams() || channels.containsKey(id) || channels.size() >= CHANNELS_MAX) {
            return null;
        }
        Channel channel = new Channel(id, label, protocol, delivery);
        channel.confirmed = true;
        channels.put(id, channel);
        return channel;
    }

    /**
     * Queues a message, whose array must not change afterwards. The caller limits the bytes that have not been
     * reported as {@linkplain Listener#dequeued dequeued}.
     *
     * @return false if the channel or the session is closing
     */
    public boolean send(Channel channel, byte[] message, boolean text, long nowNs) {
        if (channel.closing || closing) {
            return false;
        }
        Delivery delivery = channel.delivery();
        if (!channel.confirmed && !delivery.ordered()) {
            delivery = new Delivery(true, delivery.retransmissionsMax(), delivery.lifetimeMs());
        }
        if (message.length == 0) {
            association().send(channel.id(), text ? EMPTY_TEXT : EMPTY_BINARY, new byte[1], delivery, nowNs);
        } else {
            association().send(channel.id(), text ? TEXT : BINARY, message, delivery, nowNs);
        }
        return true;
    }

    /** Drops the messages of a channel that are still queued. */
    public void discard(Channel channel) {
        if (!channel.closing) {
            association().discard(channel.id(), Dcep.PROTOCOL);
        }
    }

    /** Closes a channel after its queued messages (RFC 8831 §6.7). */
    public void close(Channel channel) {
        if (!channel.closing) {
            channel.closing = true;
            association().reset(channel.id());
        }
    }

    /** Closes the session after all queued messages have been acknowledged. */
    public void close() {
        closing = true;
        if (established) {
            association().shutdown();
        } else {
            abort(CLOSED, "the connection was closed before it was established");
        }
    }

    /** Ends the session at once. This is possible at any time. */
    public void abort(String code, String reason) {
        if (!ended && sctp != null) {
            sctp.abort();
        }
        end(code, reason);
    }

    private void end(String code, String reason) {
        if (!ended) {
            ended = true;
            closing = true;
            channels.clear();
            for (long left = sctp == null ? 0 : sctp.unsentMessages(Dcep.PROTOCOL); left > 0; left--) {
                wire.count(MESSAGE_UNSENT);
            }
            dtls.close();
            listener.ended(code, reason);
        }
    }

    private final class FromDtls implements DtlsMachine.Listener {
        @Override
        public void transmit(byte[] datagram) {
            wire.transmit(datagram);
        }

        @Override
        public void secured(Fingerprint fingerprint) {
            Env<?> now = Objects.requireNonNull(env);
            remote = fingerprint;
            sctp = new SctpMachine(config, new FromSctp(), now);
            association().flush(now.nowNs());
        }

        @Override
        public void decrypted(byte[] content) {
            association().receive(content, Objects.requireNonNull(env).nowNs());
        }

        @Override
        public void ended(String code, String reason) {
            end(code.equals(DtlsMachine.CLOSED_BY_REMOTE) ? CLOSED : code, reason);
        }

        @Override
        public void count(String name) {
            wire.count(name);
        }
    }

    private final class FromSctp implements SctpMachine.Listener {
        @Override
        public void transmit(byte[] packet, int length) {
            dtls.send(packet, length);
        }

        @Override
        public void established() {
            established = true;
            listener.connected(Objects.requireNonNull(remote));
        }

        @Override
        public void received(int stream, int protocol, byte[] message) {
            Channel channel = channels.get(stream);
            if (ended) {
                return;
            }
            if (protocol == Dcep.PROTOCOL && message[0] == Dcep.OPEN) {
                accept(stream, message);
            } else if (channel == null) {
                wire.count("channel-unknown");
            } else {
                channel.confirmed = true;
                switch (protocol) {
                    case TEXT, BINARY -> listener.received(channel, message, protocol == TEXT);
                    case EMPTY_TEXT, EMPTY_BINARY -> listener.received(channel, new byte[0], protocol == EMPTY_TEXT);
                    case Dcep.PROTOCOL -> {}
                    default -> wire.count("channel-unknown-protocol");
                }
            }
        }

        private void accept(int stream, byte[] message) {
            Channel existing = channels.get(stream);
            if (existing != null || stream >= association().streams()) {
                wire.count("channel-refused");
                if (existing != null) {
                    // The two sides no longer agree on what this stream carries (RFC 8832 §6).
                    close(existing);
                }
                return;
            }
            Channel channel = Dcep.opened(stream, message);
            if (channel == null || channels.size() >= CHANNELS_MAX || closing) {
                wire.count("channel-refused");
                association().reset(stream);
                return;
            }
            channel.confirmed = true;
            channels.put(stream, channel);
            association().send(stream, Dcep.PROTOCOL, new byte[] {Dcep.ACK}, Delivery.RELIABLE, 0);
            listener.opened(channel);
        }

        @Override
        public void dequeued(int stream, int protocol, int bytes) {
            Channel channel = channels.get(stream);
            if (channel != null && protocol != Dcep.PROTOCOL) {
                listener.dequeued(channel, protocol == TEXT || protocol == BINARY ? bytes : 0);
            }
        }

        @Override
        public void streamReset(int stream) {
            Channel channel = channels.remove(stream);
            if (channel != null) {
                close(channel);
                listener.closed(channel);
            }
        }

        @Override
        public void ended(String code, String reason) {
            end(code.equals(SctpMachine.SHUT_DOWN) || code.equals(SctpMachine.ABORTED_BY_USER) ? CLOSED : code, reason);
        }

        @Override
        public void count(String name) {
            wire.count(name);
        }
    }
}
