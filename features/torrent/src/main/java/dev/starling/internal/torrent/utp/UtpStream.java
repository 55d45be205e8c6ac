package dev.starling.internal.torrent.utp;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One uTP stream: its packets in flight, its send queue and its reorder buffer. */
final class UtpStream {
    static final int HEAD_BYTES = 20;
    static final int DATA = 0;
    static final int FIN = 1;
    static final int STATE = 2;
    static final int RESET = 3;
    static final int SYN = 4;

    /** The payload size, which fits common MTUs without fragmentation. */
    private static final int PAYLOAD_BYTES = 1_380;

    private static final long DELAYED_ACK_NS = 10 * MS;
    private static final int RETRANSMISSIONS_MAX = 6;
    private static final int SYNS_MAX = 3;
    /** The maximum number of packets in one burst that share an acknowledgement. */
    private static final int UNACKED_MAX = 16;

    private static final int REORDER_THRESHOLD = 3;
    /** The keep-alive interval, which is just below common NAT timeouts. */
    private static final long KEEP_ALIVE_NS = 29_000 * MS;
    /** The interval of zero-window probes, since a window update may be lost. */
    private static final long PROBE_NS = 10_000 * MS;

    private static final class Packet {
        final int kind;
        final int seq;
        final byte[] payload;
        long sentNs;
        int sends;
        int passed;
        /** Whether the packet is considered lost and awaits retransmission. */
        boolean lost;

        Packet(int kind, int seq, byte[] payload) {
            this.kind = kind;
            this.seq = seq;
            this.payload = payload;
        }
    }

    final int number;
    final Endpoint remote;
    final int receiveId;
    private final int sendId;
    private final Ledbat ledbat = new Ledbat(PAYLOAD_BYTES);

    private boolean connecting;
    /** Whether the remote peer has validated its address. */
    boolean validated;

    boolean over;

    // The sender's state.
    private int nextSeq;
    private final ArrayDeque<Packet> inFlight = new ArrayDeque<>();
    private int inFlightBytes;
    /** Whether any packet may await retransmission. */
    private boolean someLost;

    private final ArrayDeque<ByteBuffer> waiting = new ArrayDeque<>();
    private boolean finishing;
    private boolean finSent;
    private int remoteWindow = PAYLOAD_BYTES;
    private final RttEstimator rtt = new RttEstimator();
    private int repeats;
    private int timeouts;
    private long lastSentNs;
    private long retransmitAtNs = Env.NEVER;
    private long slowedNs = Long.MIN_VALUE;

    // The receiver's state.
    private final ReorderBuffer incoming = new ReorderBuffer();
    private boolean reading = true;
    private int unacked;
    private long ackNs = Env.NEVER;
    /**
     * The current time while data awaits delivery. The resulting tick runs after the packets that are waiting in the
     * socket.
     */
    private long deliverNs = Env.NEVER;

    private int theirDelayUs;

    private UtpStream(int number, Endpoint remote, int receiveId, int sendId) {
        this.number = number;
        this.remote = remote;
        this.receiveId = receiveId;
        this.sendId = sendId;
    }

    static UtpStream dialing(int number, Endpoint to, int id) {
        UtpStream made = new UtpStream(number, to, id, id + 1 & 0xffff);
        made.connecting = true;
        made.validated = true;
        made.nextSeq = 1;
        return made;
    }

    static UtpStream accepting(int number, Endpoint from, int id, int seq, int theirSeq) {
        UtpStream made = new UtpStream(number, from, id + 1 & 0xffff, id);
        made.nextSeq = seq;
        made.incoming.ack = theirSeq;
        return made;
    }

    long deadlineNs() {
        return Math.min(Math.min(aliveNs(), deliverNs), Math.min(retransmitAtNs, ackNs));
    }

    private long aliveNs() {
        return connecting || !validated ? Env.NEVER : lastSentNs + KEEP_ALIVE_NS;
    }

    // ---- sending

    void begin(Env<? super DatagramOutput<UtpEvent>> env) {
        push(new Packet(SYN, nextSeq, new byte[0]), env);
        nextSeq = nextSeq + 1 & 0xffff;
    }

    void write(byte[] data, Env<? super DatagramOutput<UtpEvent>> env) {
        waiting.add(ByteBuffer.wrap(data));
        sendPending(env);
    }

    void finish(Env<? super DatagramOutput<UtpEvent>> env) {
        finishing = true;
        sendPending(env);
    }

    /** Sends as much as the windows allow. */
    private void sendPending(Env<? super DatagramOutput<UtpEvent>> env) {
        if (someLost && !sendLost(env)) {
            return;
        }
        while (!connecting && validated && !waiting.isEmpty()) {
            if (!hasRoom(PAYLOAD_BYTES)) {
                if (inFlight.isEmpty() && retransmitAtNs == Env.NEVER) {
                    retransmitAtNs = env.nowNs() + PROBE_NS;
                }
                return;
            }
            byte[] payload = new byte[Math.min(PAYLOAD_BYTES, left())];
            for (int at = 0; at < payload.length; ) {
                ByteBuffer next = waiting.getFirst();
                int count = Math.min(payload.length - at, next.remaining());
                next.get(payload, at, count);
                at += count;
                if (!next.hasRemaining()) {
                    waiting.removeFirst();
                }
            }
            push(new Packet(DATA, nextSeq, payload), env);
            nextSeq = nextSeq + 1 & 0xffff;
        }
        if (finishing && !finSent && !connecting && validated && waiting.isEmpty()) {
            finSent = true;
            push(new Packet(FIN, nextSeq, new byte[0]), env);
            nextSeq = nextSeq + 1 & 0xffff;
        }
    }

    /** Retransmits the lost packets, and returns whether the window had room for all of them. */
    private boolean sendLost(Env<? super DatagramOutput<UtpEvent>> env) {
        for (Packet packet : inFlight) {
            if (packet.lost) {
                if (!hasRoom(packet.payload.length)) {
                    return false;
                }
                packet.lost = false;
                inFlightBytes += packet.payload.length;
                transmit(packet, env);
            }
        }
        someLost = false;
        return true;
    }

    /**
     * Tests whether a packet fits the windows. One packet may always be in flight unless the receive window is zero.
     */
    private boolean hasRoom(int bytes) {
        return inFlightBytes == 0
                ? remoteWindow > 0 || bytes == 0
                : inFlightBytes + bytes <= Math.min(ledbat.window(), remoteWindow);
    }

    private int left() {
        int left = 0;
        for (ByteBuffer one : waiting) {
            left += one.remaining();
            if (left >= PAYLOAD_BYTES) {
                break;
            }
        }
        return left;
    }

    private void push(Packet packet, Env<? super DatagramOutput<UtpEvent>> env) {
        // This cancels a pending zero-window probe.
        retransmitAtNs = inFlight.isEmpty() ? Env.NEVER : retransmitAtNs;
        inFlight.add(packet);
        inFlightBytes += packet.payload.length;
        transmit(packet, env);
    }

    private void transmit(Packet packet, Env<? super DatagramOutput<UtpEvent>> env) {
        packet.sentNs = env.nowNs();
        packet.sends++;
        packet.passed = 0;
        send(packet.kind, packet.seq, packet.payload, env);
        if (retransmitAtNs == Env.NEVER) {
            retransmitAtNs = env.nowNs() + (rtt.rtoNs() << repeats);
        }
    }

    private void send(int kind, int seq, byte[] payload, Env<? super DatagramOutput<UtpEvent>> env) {
        byte[] bits = kind == STATE ? incoming.selectiveAck() : new byte[0];
        int extension = bits.length == 0 ? 0 : 2 + bits.length;
        ByteBuffer data = ByteBuffer.allocate(HEAD_BYTES + extension + payload.length)
                .put((byte) (kind << 4 | 1))
                .put((byte) (extension == 0 ? 0 : 1))
                .putShort((short) (kind == SYN ? receiveId : sendId))
                .putInt(nowUs(env))
                .putInt(theirDelayUs)
                .putInt(incoming.window())
                .putShort((short) seq)
                .putShort((short) incoming.ack);
        if (extension > 0) {
            data.put((byte) 0).put((byte) bits.length).put(bits);
        }
        env.out(new DatagramOutput.Send<>(0, remote, data.put(payload).array()));
        unacked = 0;
        ackNs = Env.NEVER;
        lastSentNs = env.nowNs();
    }

    private static int nowUs(Env<?> env) {
        return (int) (env.nowNs() / 1_000);
    }

    void acknowledge(Env<? super DatagramOutput<UtpEvent>> env) {
        send(STATE, nextSeq, new byte[0], env);
    }

    void reset(Env<? super DatagramOutput<UtpEvent>> env) {
        send(RESET, nextSeq, new byte[0], env);
    }

    /** Returns the reset for a packet of an unknown stream. */
    static byte[] unknown(int id, short theirSeq, Env<?> env) {
        return ByteBuffer.allocate(HEAD_BYTES)
                .put((byte) (RESET << 4 | 1))
                .put((byte) 0)
                .putShort((short) id)
                .putInt(nowUs(env))
                .putInt(0)
                .putInt(0)
                .putShort((short) env.random().nextInt())
                .putShort(theirSeq)
                .array();
    }

    /** Tests whether only the acknowledgement of the local FIN is missing. */
    boolean isAwaitingOnlyFinAck() {
        return incoming.hasEnded() && finSent && inFlight.stream().allMatch(packet -> packet.kind == FIN);
    }

    // ---- receiving

    /** Handles a packet. {@code payload} is the data after its header and extensions. */
    void received(
            int kind,
            ByteBuffer head,
            byte @Nullable [] bits,
            byte[] payload,
            Env<? super DatagramOutput<UtpEvent>> env) {
        int sentUs = head.getInt(4);
        int delayUs = head.getInt(8);
        int window = head.getInt(12);
        remoteWindow = window < 0 ? Integer.MAX_VALUE : window;
        int seq = head.getShort(16) & 0xffff;
        int acked = head.getShort(18) & 0xffff;
        theirDelayUs = nowUs(env) - sentUs;
        if (connecting) {
            if (kind != STATE || acked != (nextSeq - 1 & 0xffff)) {
                return;
            }
            connecting = false;
            incoming.ack = seq - 1 & 0xffff;
            emit(new UtpEvent.Opened(number, remote), env);
        }
        if (!validated && acked == (nextSeq - 1 & 0xffff) && kind != SYN) {
            validated = true;
            emit(new UtpEvent.Opened(number, remote), env);
        }
        if (!validated) {
            return;
        }
        timeouts = 0;
        acked(acked, bits, delayUs, env);
        if (kind == DATA || kind == FIN) {
            take(kind, seq, payload, env);
        }
        sendPending(env);
        closeIfDone(env);
    }

    private static void emit(UtpEvent event, Env<? super DatagramOutput<UtpEvent>> env) {
        env.out(new DatagramOutput.Notify<>(event));
    }

    private void acked(int upTo, byte @Nullable [] bits, int delayUs, Env<? super DatagramOutput<UtpEvent>> env) {
        int before = inFlightBytes;
        int arrived = 0;
        List<Packet> passing = new ArrayList<>();
        for (Iterator<Packet> all = inFlight.iterator(); all.hasNext(); ) {
            Packet packet = all.next();
            int behind = packet.seq - upTo - 2 & 0xffff;
            boolean here = (upTo - packet.seq & 0xffff) < 0x8000
                    || (bits != null && behind < 8 * bits.length && (bits[behind / 8] >> behind % 8 & 1) != 0);
            if (here) {
                all.remove();
                arrived += packet.payload.length;
                inFlightBytes -= packet.lost ? 0 : packet.payload.length;
                passing.add(packet);
                if (packet.sends == 1) {
                    rtt.sample((double) (env.nowNs() - packet.sentNs));
                }
            } else if (bits == null) {
                // The packets are in order, so the rest need not be scanned.
                break;
            }
        }
        if (passing.isEmpty()) {
            return;
        }
        repeats = 0;
        retransmitAtNs = inFlight.isEmpty() ? Env.NEVER : env.nowNs() + (rtt.rtoNs() << repeats);
        if (arrived > 0) {
            ledbat.acked(arrived, delayUs, before, env.nowNs());
            emit(new UtpEvent.Sent(number, arrived), env);
        }
        fastRetransmit(passing, env);
    }

    /** Performs fast retransmit: a packet is lost once three later ones are acknowledged, even by a single ACK. */
    private void fastRetransmit(List<Packet> arrived, Env<? super DatagramOutput<UtpEvent>> env) {
        int earlier = 0;
        for (Packet packet : inFlight) {
            while (earlier < arrived.size() && (arrived.get(earlier).seq - packet.seq & 0xffff) >= 0x8000) {
                earlier++;
            }
            if (earlier == arrived.size()) {
                return;
            }
            // Packets that were already in flight at the retransmission are no evidence about it.
            boolean tooSoon = packet.sends > 1 && env.nowNs() - packet.sentNs < rtt.smoothedNs();
            if (packet.lost || tooSoon) {
                continue;
            }
            packet.passed += arrived.size() - earlier;
            if (packet.passed < REORDER_THRESHOLD) {
                continue;
            }
            if (env.nowNs() - slowedNs > rtt.smoothedNs() || slowedNs == Long.MIN_VALUE) {
                slowedNs = env.nowNs();
                ledbat.lost();
            }
            transmit(packet, env);
        }
    }

    private void take(int kind, int seq, byte[] payload, Env<? super DatagramOutput<UtpEvent>> env) {
        int ahead = seq - incoming.ack - 1 & 0xffff;
        if (!incoming.add(seq, payload, kind == FIN)) {
            // The sender may have missed an acknowledgement.
            acknowledge(env);
            return;
        }
        unacked++;
        if (ahead > 0 || unacked >= UNACKED_MAX || incoming.hasEnded()) {
            deliver(env);
            acknowledge(env);
        } else {
            deliverNs = env.nowNs();
            ackNs = Math.min(ackNs, env.nowNs() + (unacked == 1 ? DELAYED_ACK_NS : 0));
        }
    }

    void deliver(Env<? super DatagramOutput<UtpEvent>> env) {
        deliverNs = Env.NEVER;
        if (reading && incoming.hasData()) {
            emit(new UtpEvent.Received(number, incoming.read()), env);
        }
        if (reading && incoming.hasEnded()) {
            reading = false;
            emit(new UtpEvent.Ended(number), env);
        }
    }

    void reading(boolean wanted, Env<? super DatagramOutput<UtpEvent>> env) {
        if (!incoming.hasEnded() || incoming.hasData()) {
            reading = wanted;
            if (wanted) {
                deliver(env);
                // This announces the reopened window.
                acknowledge(env);
            }
        }
    }

    // ---- timers

    void tick(Env<? super DatagramOutput<UtpEvent>> env) {
        if (env.nowNs() >= deliverNs) {
            deliver(env);
        }
        if (env.nowNs() >= Math.min(ackNs, aliveNs())) {
            acknowledge(env);
        }
        if (env.nowNs() < retransmitAtNs) {
            return;
        }
        retransmitAtNs = Env.NEVER;
        repeats++;
        timeouts++;
        if (inFlight.isEmpty()) {
            repeats = 0;
            timeouts = 0;
            remoteWindow = Math.max(1, remoteWindow);
            sendPending(env);
        } else if (timeouts > (connecting ? SYNS_MAX : RETRANSMISSIONS_MAX)) {
            over = true;
            emit(new UtpEvent.Closed(number, "timeout"), env);
        } else {
            // All packets in flight are considered lost, because otherwise each would cost another timeout.
            ledbat.timedOut();
            inFlight.forEach(packet -> packet.lost = true);
            someLost = true;
            inFlightBytes = 0;
            remoteWindow = Math.max(1, remoteWindow);
            sendPending(env);
        }
    }

    private void closeIfDone(Env<? super DatagramOutput<UtpEvent>> env) {
        if (incoming.hasEnded() && finSent && inFlight.isEmpty() && !over) {
            over = true;
            emit(new UtpEvent.Closed(number, "finished"), env);
        }
    }
}
