package dev.starling.internal.webrtc.dtls;

import dev.starling.core.Env;
import dev.starling.internal.libp2p.security.struct.TlsStructWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One DTLS 1.2 connection. It runs the handshake, retransmits its flights, and then protects datagrams. Invalid records
 * are dropped (RFC 6347 §4.1.2.7). The owner limits the duration of the handshake.
 */
public final class DtlsMachine {
    /** The bytes that a record adds to its content. */
    public static final int OVERHEAD_BYTES = RecordLayer.OVERHEAD_BYTES;

    /** RFC 8827 leaves the initial timeout open. Browsers derive it from the ICE round trip and start at 50 ms. */
    private static final long TIMEOUT_FIRST_NS = 200_000_000L;

    private static final long TIMEOUT_MAX_NS = 1_600_000_000L;
    /** The minimum interval between flights that answer a retransmission. */
    private static final long REPEAT_INTERVAL_NS = 50_000_000L;

    private static final int WARNING = 1;
    private static final int FATAL = 2;
    private static final int CLOSE_NOTIFY = 0;

    /** Receives the outputs. Its methods may call {@link #send} and {@link #close}. */
    public interface Listener {
        /** Sends a datagram, whose array the listener then owns. */
        void transmit(byte[] datagram);

        /** Reports that the handshake is complete, with the SHA-256 fingerprint of the remote certificate. */
        void secured(Fingerprint remote);

        /** Delivers the content of one record. */
        void decrypted(byte[] content);

        /** Reports that the handshake has failed or that the remote peer has closed the connection. */
        void ended(String code, String reason);

        /** Counts a dropped record. */
        void count(String name);
    }

    /** The code for a connection that the remote peer has closed with close_notify. */
    public static final String CLOSED_BY_REMOTE = "closed-by-remote";

    private final Listener listener;
    private final RecordLayer records = new RecordLayer();
    private final HandshakeInbox inbox = new HandshakeInbox();
    private final boolean client;
    private @Nullable Handshake handshake;
    private List<HandshakeMessage> flight = List.of();
    private boolean sealsAlerts;
    private long flightSentNs;
    private long timeoutNs = TIMEOUT_FIRST_NS;
    private long deadlineNs = Env.NEVER;
    private boolean closed;

    /**
     * Creates a connection.
     *
     * @param trusted the remote certificate must match one of these; if the list is empty, any certificate is accepted,
     *     and the owner must authenticate the fingerprint that {@link Listener#secured} reports
     */
    public DtlsMachine(boolean client, DtlsCertificate certificate, List<Fingerprint> trusted, Listener listener) {
        this.client = client;
        this.listener = listener;
        handshake = client
                ? new ClientHandshake(certificate, trusted, records)
                : new ServerHandshake(certificate, trusted, records);
    }

    /** Returns whether a datagram on a shared port belongs to DTLS (RFC 7983 §7). */
    public static boolean isDtls(byte[] datagram) {
        return datagram.length > 0 && datagram[0] >= 20 && datagram[0] <= 63;
    }

    /** Prepares a server for the hello that has passed the cookie exchange. */
    public void continueAfter(DtlsCookies.Verdict.Verified hello) {
        records.startAt(hello.recordSequence());
        inbox.startAt(hello.messageSequence());
    }

    /** Sends a client's hello. */
    public void start(Env<?> env) {
        if (handshake != null) {
            handshake.start(env.random());
            sendNewFlight(handshake, env);
        }
    }

    /** Handles a datagram, and returns whether it contained a new, authentic record. */
    public boolean receive(byte[] datagram, Env<?> env) {
        ByteBuffer in = ByteBuffer.wrap(datagram);
        boolean authentic = false;
        int from = 0;
        while (from < datagram.length && !closed) {
            int to = from + RecordLayer.HEADER_BYTES;
            if (to > datagram.length || to + in.getChar(from + RecordLayer.LENGTH_AT) > datagram.length) {
                listener.count("dtls-truncated");
                break;
            }
            to += in.getChar(from + RecordLayer.LENGTH_AT);
            authentic |= receiveRecord(datagram, from, to, env);
            from = to;
        }
        return authentic;
    }

    private boolean receiveRecord(byte[] datagram, int from, int to, Env<?> env) {
        ByteBuffer in = ByteBuffer.wrap(datagram);
        int type = in.get(from);
        int epoch = in.getChar(from + RecordLayer.EPOCH_AT);
        if (epoch == 0) {
            // After the handshake, only authenticated records have an effect.
            if (handshake != null) {
                dispatch(type, Arrays.copyOfRange(datagram, from + RecordLayer.HEADER_BYTES, to), false, env);
            }
            return false;
        }
        if (epoch != 1 || !records.hasKeys()) {
            listener.count("dtls-wrong-epoch");
            return false;
        }
        if (records.isReplay(in.getLong(from + RecordLayer.EPOCH_AT))) {
            listener.count("dtls-replayed");
            return false;
        }
        byte[] content = records.open(datagram, from, to);
        if (content == null) {
            listener.count("dtls-bad-mac");
            return false;
        }
        dispatch(type, content, true, env);
        return true;
    }

    private void dispatch(int type, byte[] content, boolean encrypted, Env<?> env) {
        if (type == RecordLayer.APPLICATION_DATA && handshake == null) {
            listener.decrypted(content);
        } else if (type == RecordLayer.HANDSHAKE && handshake == null && startsHandshake(content)) {
            // WebRTC forbids renegotiation (RFC 8827 §6.5).
            sendAlert(WARNING, DtlsException.NO_RENEGOTIATION);
        } else if (type == RecordLayer.HANDSHAKE) {
            receiveHandshake(content, encrypted, env);
        } else if (type == RecordLayer.ALERT && content.length == 2) {
            receiveAlert(content[0], content[1] & 0xff);
        } else if (type != RecordLayer.CHANGE_CIPHER_SPEC) {
            // ChangeCipherSpec is redundant, because each record names its epoch.
            listener.count("dtls-unexpected-record");
        }
    }

    private boolean startsHandshake(byte[] content) {
        return content.length > 0
                && content[0] == (client ? HandshakeMessage.HELLO_REQUEST : HandshakeMessage.CLIENT_HELLO);
    }

    private void receiveHandshake(byte[] content, boolean encrypted, Env<?> env) {
        boolean repeated;
        try {
            repeated = inbox.add(new StructReader(content), encrypted);
        } catch (DtlsException refused) {
            if (handshake == null || refused.alert == DtlsException.DECODE_ERROR) {
                listener.count("dtls-bad-fragment");
            } else {
                fail(refused);
            }
            return;
        }
        Handshake running = handshake;
        if (running == null) {
            inbox.clear();
        } else {
            advance(running, env);
        }
        if (repeated && !closed && env.nowNs() - flightSentNs >= REPEAT_INTERVAL_NS) {
            transmitFlight(env);
        }
    }

    private void advance(Handshake running, Env<?> env) {
        try {
            for (HandshakeMessage next = inbox.poll(); next != null; next = inbox.poll()) {
                running.receive(next, env.random());
                sendNewFlight(running, env);
                if (running.expected == Handshake.DONE) {
                    complete(running);
                    return;
                }
            }
        } catch (DtlsException failure) {
            fail(failure);
        }
    }

    private void fail(DtlsException failure) {
        sendAlert(FATAL, failure.alert);
        end(failure.code, String.valueOf(failure.getMessage()));
    }

    private void complete(Handshake done) {
        handshake = null;
        deadlineNs = Env.NEVER;
        inbox.clear();
        if (client) {
            // Only the server keeps its last flight, for a client that repeats its Finished.
            flight = List.of();
        }
        listener.secured(Fingerprint.of(done.remoteCertificate()));
    }

    private void sendNewFlight(Handshake running, Env<?> env) {
        List<HandshakeMessage> messages = running.takeFlight();
        if (!messages.isEmpty()) {
            flight = messages;
            timeoutNs = TIMEOUT_FIRST_NS;
            deadlineNs = env.nowNs() + timeoutNs;
            transmitFlight(env);
        }
    }

    /** Sends the current flight in one datagram. With our certificate, no flight exceeds 800 bytes. */
    private void transmitFlight(Env<?> env) {
        TlsStructWriter datagram = new TlsStructWriter();
        for (HandshakeMessage message : flight) {
            byte[] encoded = message.encoded();
            if (message.type() == HandshakeMessage.FINISHED) {
                datagram.bytes(records.plain(RecordLayer.CHANGE_CIPHER_SPEC, new byte[] {1}));
                datagram.bytes(records.seal(RecordLayer.HANDSHAKE, encoded, encoded.length));
                sealsAlerts = true;
            } else {
                datagram.bytes(records.plain(RecordLayer.HANDSHAKE, encoded));
            }
        }
        flightSentNs = env.nowNs();
        if (!flight.isEmpty()) {
            listener.transmit(datagram.toArray());
        }
    }

    private void receiveAlert(int level, int description) {
        if (description == CLOSE_NOTIFY) {
            sendAlert(WARNING, CLOSE_NOTIFY);
            end(CLOSED_BY_REMOTE, "the remote peer closed the connection");
        } else if (level == FATAL) {
            end("dtls-alert", "the remote peer sent the DTLS alert " + DtlsException.alertName(description));
        }
    }

    private void sendAlert(int level, int description) {
        byte[] alert = {(byte) level, (byte) description};
        listener.transmit(
                sealsAlerts
                        ? records.seal(RecordLayer.ALERT, alert, alert.length)
                        : records.plain(RecordLayer.ALERT, alert));
    }

    private void end(String code, String reason) {
        closed = true;
        deadlineNs = Env.NEVER;
        listener.ended(code, reason);
    }

    /** Sends the first bytes of an array in one record. The handshake must be complete. */
    public void send(byte[] content, int length) {
        if (handshake != null) {
            throw new IllegalStateException("the DTLS handshake is not complete");
        }
        if (!closed) {
            listener.transmit(records.seal(RecordLayer.APPLICATION_DATA, content, length));
        }
    }

    /** Sends close_notify and ignores all further input. */
    public void close() {
        if (!closed) {
            closed = true;
            deadlineNs = Env.NEVER;
            sendAlert(WARNING, CLOSE_NOTIFY);
        }
    }

    /** Releases memory that an idle connection does not need. */
    public void rest() {
        records.rest();
    }

    /** Returns the time of the next retransmission, or {@link Env#NEVER}. */
    public long deadlineNs() {
        return deadlineNs;
    }

    /** Retransmits the current flight if that is due. */
    public void tick(Env<?> env) {
        if (env.nowNs() >= deadlineNs) {
            timeoutNs = Math.min(2 * timeoutNs, TIMEOUT_MAX_NS);
            deadlineNs = env.nowNs() + timeoutNs;
            transmitFlight(env);
        }
    }
}
