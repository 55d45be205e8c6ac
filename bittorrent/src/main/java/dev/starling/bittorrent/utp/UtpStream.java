package dev.starling.bittorrent.utp;

import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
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

    private static final int WINDOW_BYTES = 1 << 20;
    /** The limit on buffered data. A peer that ignores the receive window loses the excess. */
    private static final int KEPT_BYTES_MAX = 2 * WINDOW_BYTES;

    private static final int EARLY_BITS_BYTES_MAX = 64;
    private static final int EARLY_MAX = 1_024;
    private static final long MS = 1_000_000L;
    private static final long ACK_LATER_NS = 10 * MS;
    private static final long FIRST_PATIENCE_NS = 1_000 * MS;
    private static final long PATIENCE_MIN_NS = 500 * MS;
    private static final int REPEATS_MAX = 6;
    private static final int SYNS_MAX = 3;
    /** The maximum number of packets in one burst that share an acknowledgement. */
    private static final int UNACKED_MAX = 16;

    private static final int PASSED = 3;
    /** The keep-alive interval, which is just below common NAT timeouts. */
    private static final long ALIVE_NS = 29_000 * MS;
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
    final Endpoint with;
    final int hears;
    private final int says;
    private final Ledbat ledbat = new Ledbat(PAYLOAD_BYTES);

    private boolean connecting;
    /** Whether the remote peer has validated its address. */
    boolean proven;

    boolean over;

    // The sender's state.
    private int nextSeq;
    private final ArrayDeque<Packet> underWay = new ArrayDeque<>();
    private int underWayBytes;
    /** Whether any packet may await retransmission. */
    private boolean someLost;

    private final ArrayDeque<ByteBuffer> waiting = new ArrayDeque<>();
    private boolean finishing;
    private boolean finSent;
    private int room = PAYLOAD_BYTES;
    private double rttNs;
    private double varianceNs;
    private int repeats;
    private int silences;
    private long saidNs;
    private long againNs = Env.NEVER;
    private long slowedNs = Long.MIN_VALUE;

    // The receiver's state.
    private int ack;
    private final byte[][] early = new byte[EARLY_MAX][];
    private int earlyCount;
    private int earlyBytes;
    private int finSeq = -1;
    private boolean ended;
    private boolean reading = true;
    private final ByteArrayOutputStream held = new ByteArrayOutputStream();
    private int unacked;
    private long ackNs = Env.NEVER;
    /**
     * The current time while data awaits delivery. The resulting tick runs after the packets that are waiting in the
     * socket.
     */
    private long deliverNs = Env.NEVER;

    private int theirDelayUs;

    private UtpStream(int number, Endpoint with, int hears, int says) {
        this.number = number;
        this.with = with;
        this.hears = hears;
        this.says = says;
    }

    static UtpStream dialing(int number, Endpoint to, int id) {
        UtpStream made = new UtpStream(number, to, id, id + 1 & 0xffff);
        made.connecting = true;
        made.proven = true;
        made.nextSeq = 1;
        return made;
    }

    static UtpStream accepting(int number, Endpoint from, int id, int seq, int theirSeq) {
        UtpStream made = new UtpStream(number, from, id + 1 & 0xffff, id);
        made.nextSeq = seq;
        made.ack = theirSeq;
        return made;
    }

    long deadlineNs() {
        return Math.min(Math.min(aliveNs(), deliverNs), Math.min(againNs, ackNs));
    }

    private long aliveNs() {
        return connecting || !proven ? Env.NEVER : saidNs + ALIVE_NS;
    }

    // ---- sending

    void begin(Env<? super DatagramOutput<UtpNews>> env) {
        push(new Packet(SYN, nextSeq, new byte[0]), env);
        nextSeq = nextSeq + 1 & 0xffff;
    }

    void write(byte[] data, Env<? super DatagramOutput<UtpNews>> env) {
        waiting.add(ByteBuffer.wrap(data));
        further(env);
    }

    void finish(Env<? super DatagramOutput<UtpNews>> env) {
        finishing = true;
        further(env);
    }

    /** Sends as much as the windows allow. */
    private void further(Env<? super DatagramOutput<UtpNews>> env) {
        if (someLost && !sendLost(env)) {
            return;
        }
        while (!connecting && proven && !waiting.isEmpty()) {
            if (!hasRoom(PAYLOAD_BYTES)) {
                if (underWay.isEmpty() && againNs == Env.NEVER) {
                    againNs = env.nowNs() + PROBE_NS;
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
        if (finishing && !finSent && !connecting && proven && waiting.isEmpty()) {
            finSent = true;
            push(new Packet(FIN, nextSeq, new byte[0]), env);
            nextSeq = nextSeq + 1 & 0xffff;
        }
    }

    /** Retransmits the lost packets, and returns whether the window had room for all of them. */
    private boolean sendLost(Env<? super DatagramOutput<UtpNews>> env) {
        for (Packet packet : underWay) {
            if (packet.lost) {
                if (!hasRoom(packet.payload.length)) {
                    return false;
                }
                packet.lost = false;
                underWayBytes += packet.payload.length;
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
        return underWayBytes == 0 ? room > 0 || bytes == 0 : underWayBytes + bytes <= Math.min(ledbat.window(), room);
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

    private void push(Packet packet, Env<? super DatagramOutput<UtpNews>> env) {
        // This cancels a pending zero-window probe.
        againNs = underWay.isEmpty() ? Env.NEVER : againNs;
        underWay.add(packet);
        underWayBytes += packet.payload.length;
        transmit(packet, env);
    }

    private void transmit(Packet packet, Env<? super DatagramOutput<UtpNews>> env) {
        packet.sentNs = env.nowNs();
        packet.sends++;
        packet.passed = 0;
        send(packet.kind, packet.seq, packet.payload, env);
        if (againNs == Env.NEVER) {
            againNs = env.nowNs() + patienceNs();
        }
    }

    private long patienceNs() {
        long usual = rttNs == 0 ? FIRST_PATIENCE_NS : Math.max(PATIENCE_MIN_NS, (long) (rttNs + 4 * varianceNs));
        return usual << repeats;
    }

    private void send(int kind, int seq, byte[] payload, Env<? super DatagramOutput<UtpNews>> env) {
        byte[] bits = kind == STATE && earlyCount > 0 ? earlyBits() : new byte[0];
        int extension = bits.length == 0 ? 0 : 2 + bits.length;
        ByteBuffer data = ByteBuffer.allocate(HEAD_BYTES + extension + payload.length)
                .put((byte) (kind << 4 | 1))
                .put((byte) (extension == 0 ? 0 : 1))
                .putShort((short) (kind == SYN ? hears : says))
                .putInt(nowUs(env))
                .putInt(theirDelayUs)
                .putInt(Math.max(0, WINDOW_BYTES - held.size()))
                .putShort((short) seq)
                .putShort((short) ack);
        if (extension > 0) {
            data.put((byte) 0).put((byte) bits.length).put(bits);
        }
        env.out(new DatagramOutput.Send<>(0, with, data.put(payload).array()));
        unacked = 0;
        ackNs = Env.NEVER;
        saidNs = env.nowNs();
    }

    private static int nowUs(Env<?> env) {
        return (int) (env.nowNs() / 1_000);
    }

    /** Returns the selective ACK bitmask. The lowest bit of its first byte stands for the packet {@code ack + 2}. */
    private byte[] earlyBits() {
        byte[] bits = new byte[EARLY_BITS_BYTES_MAX];
        int last = 0;
        for (int i = 0, left = earlyCount; i < 8 * bits.length && left > 0; i++) {
            if (early[(ack + 2 + i) % EARLY_MAX] != null) {
                bits[i / 8] |= (byte) (1 << i % 8);
                last = i;
                left--;
            }
        }
        // The length must be a multiple of four bytes.
        return Arrays.copyOf(bits, 4 * (last / 32 + 1));
    }

    void acknowledge(Env<? super DatagramOutput<UtpNews>> env) {
        send(STATE, nextSeq, new byte[0], env);
    }

    void reset(Env<? super DatagramOutput<UtpNews>> env) {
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
    boolean isAllSaid() {
        return ended && finSent && underWay.stream().allMatch(packet -> packet.kind == FIN);
    }

    // ---- receiving

    /** Handles a packet. {@code payload} is the data after its header and extensions. */
    void received(
            int kind,
            ByteBuffer head,
            byte @Nullable [] bits,
            byte[] payload,
            Env<? super DatagramOutput<UtpNews>> env) {
        int sentUs = head.getInt(4);
        int delayUs = head.getInt(8);
        int window = head.getInt(12);
        room = window < 0 ? Integer.MAX_VALUE : window;
        int seq = head.getShort(16) & 0xffff;
        int acked = head.getShort(18) & 0xffff;
        theirDelayUs = nowUs(env) - sentUs;
        if (connecting) {
            if (kind != STATE || acked != (nextSeq - 1 & 0xffff)) {
                return;
            }
            connecting = false;
            ack = seq - 1 & 0xffff;
            tell(new UtpNews.Opened(number, with), env);
        }
        if (!proven && acked == (nextSeq - 1 & 0xffff) && kind != SYN) {
            proven = true;
            tell(new UtpNews.Opened(number, with), env);
        }
        if (!proven) {
            return;
        }
        silences = 0;
        acked(acked, bits, delayUs, env);
        if (kind == DATA || kind == FIN) {
            take(kind, seq, payload, env);
        }
        further(env);
        closeIfDone(env);
    }

    private static void tell(UtpNews news, Env<? super DatagramOutput<UtpNews>> env) {
        env.out(new DatagramOutput.Notify<>(news));
    }

    private void acked(int upTo, byte @Nullable [] bits, int delayUs, Env<? super DatagramOutput<UtpNews>> env) {
        int before = underWayBytes;
        int arrived = 0;
        List<Packet> passing = new ArrayList<>();
        for (Iterator<Packet> all = underWay.iterator(); all.hasNext(); ) {
            Packet packet = all.next();
            int behind = packet.seq - upTo - 2 & 0xffff;
            boolean here = (upTo - packet.seq & 0xffff) < 0x8000
                    || (bits != null && behind < 8 * bits.length && (bits[behind / 8] >> behind % 8 & 1) != 0);
            if (here) {
                all.remove();
                arrived += packet.payload.length;
                underWayBytes -= packet.lost ? 0 : packet.payload.length;
                passing.add(packet);
                if (packet.sends == 1) {
                    measured((double) (env.nowNs() - packet.sentNs));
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
        againNs = underWay.isEmpty() ? Env.NEVER : env.nowNs() + patienceNs();
        if (arrived > 0) {
            ledbat.acked(arrived, delayUs, before, env.nowNs());
            tell(new UtpNews.Sent(number, arrived), env);
        }
        repeat(passing, env);
    }

    /** Performs fast retransmit: a packet is lost once three later ones are acknowledged, even by a single ACK. */
    private void repeat(List<Packet> arrived, Env<? super DatagramOutput<UtpNews>> env) {
        int earlier = 0;
        for (Packet packet : underWay) {
            while (earlier < arrived.size() && (arrived.get(earlier).seq - packet.seq & 0xffff) >= 0x8000) {
                earlier++;
            }
            if (earlier == arrived.size()) {
                return;
            }
            // Packets that were already in flight at the retransmission are no evidence about it.
            boolean tooSoon = packet.sends > 1 && env.nowNs() - packet.sentNs < rttNs;
            if (packet.lost || tooSoon) {
                continue;
            }
            packet.passed += arrived.size() - earlier;
            if (packet.passed < PASSED) {
                continue;
            }
            if (env.nowNs() - slowedNs > rttNs || slowedNs == Long.MIN_VALUE) {
                slowedNs = env.nowNs();
                ledbat.lost();
            }
            transmit(packet, env);
        }
    }

    private void measured(double tookNs) {
        if (rttNs == 0) {
            rttNs = tookNs;
            varianceNs = tookNs / 2;
        } else {
            varianceNs += (Math.abs(rttNs - tookNs) - varianceNs) / 4;
            rttNs += (tookNs - rttNs) / 8;
        }
    }

    private void take(int kind, int seq, byte[] payload, Env<? super DatagramOutput<UtpNews>> env) {
        int ahead = seq - ack - 1 & 0xffff;
        if (ahead >= EARLY_MAX - 2 || ended || held.size() + earlyBytes + payload.length > KEPT_BYTES_MAX) {
            // The packet is a duplicate, is out of range, or does not fit. The sender may have missed an
            // acknowledgement.
            acknowledge(env);
            return;
        }
        if (kind == FIN) {
            finSeq = seq;
        }
        if (early[seq % EARLY_MAX] == null) {
            early[seq % EARLY_MAX] = payload;
            earlyCount++;
            earlyBytes += payload.length;
        }
        while (early[(ack + 1 & 0xffff) % EARLY_MAX] != null) {
            ack = ack + 1 & 0xffff;
            held.writeBytes(early[ack % EARLY_MAX]);
            earlyBytes -= early[ack % EARLY_MAX].length;
            early[ack % EARLY_MAX] = null;
            earlyCount--;
            ended |= ack == finSeq;
        }
        unacked++;
        if (ahead > 0 || unacked >= UNACKED_MAX || ended) {
            deliver(env);
            acknowledge(env);
        } else {
            deliverNs = env.nowNs();
            ackNs = Math.min(ackNs, env.nowNs() + (unacked == 1 ? ACK_LATER_NS : 0));
        }
    }

    void deliver(Env<? super DatagramOutput<UtpNews>> env) {
        deliverNs = Env.NEVER;
        if (reading && held.size() > 0) {
            tell(new UtpNews.Received(number, held.toByteArray()), env);
            held.reset();
        }
        if (reading && ended) {
            reading = false;
            tell(new UtpNews.Ended(number), env);
        }
    }

    void reading(boolean wanted, Env<? super DatagramOutput<UtpNews>> env) {
        if (!ended || held.size() > 0) {
            reading = wanted;
            if (wanted) {
                deliver(env);
                // This announces the reopened window.
                acknowledge(env);
            }
        }
    }

    // ---- timers

    void tick(Env<? super DatagramOutput<UtpNews>> env) {
        if (env.nowNs() >= deliverNs) {
            deliver(env);
        }
        if (env.nowNs() >= Math.min(ackNs, aliveNs())) {
            acknowledge(env);
        }
        if (env.nowNs() < againNs) {
            return;
        }
        againNs = Env.NEVER;
        repeats++;
        silences++;
        if (underWay.isEmpty()) {
            repeats = 0;
            silences = 0;
            room = Math.max(1, room);
            further(env);
        } else if (silences > (connecting ? SYNS_MAX : REPEATS_MAX)) {
            over = true;
            tell(new UtpNews.Closed(number, "timeout"), env);
        } else {
            // All packets in flight are considered lost, because otherwise each would cost another timeout.
            ledbat.silent();
            underWay.forEach(packet -> packet.lost = true);
            someLost = true;
            underWayBytes = 0;
            room = Math.max(1, room);
            further(env);
        }
    }

    private void closeIfDone(Env<? super DatagramOutput<UtpNews>> env) {
        if (ended && finSent && underWay.isEmpty() && !over) {
            over = true;
            tell(new UtpNews.Closed(number, "finished"), env);
        }
    }
}
