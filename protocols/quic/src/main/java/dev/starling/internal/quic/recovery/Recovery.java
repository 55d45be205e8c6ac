package dev.starling.internal.quic.recovery;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Env;
import dev.starling.internal.quic.wire.AckFrame;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.TransportError;
import dev.starling.internal.quic.wire.TransportException;
import dev.starling.internal.quic.wire.TransportParameters;
import dev.starling.internal.quic.wire.TransportParameters.Numeric;
import org.jspecify.annotations.Nullable;

/** Detects the lost packets of a connection (RFC 9002 §6), and decides when the next packet may be sent. */
public final class Recovery {
    /** With this many records, the sender waits as if the congestion window were full. */
    private static final int PACKETS_MAX = 32_000;

    /** With this many records, packets that elicit no acknowledgment get none. They only provide RTT samples and shorten ACK frames. */
    private static final int OPTIONAL_PACKETS_MAX = 255;

    private static final int PERSISTENT_CONGESTION_THRESHOLD = 3;
    private static final int PROBE_PACKETS = 2;
    private static final int BACKOFF_MAX = 16;

    /** From this probe timeout in a row, the size of the packets is a suspect. */
    private static final int SIZE_TEST_BACKOFF = 2;

    /** Receives the events that a connection counts or logs. */
    public interface Listener {
        default void onPacketLost(Space space, long number) {}

        default void onProbeTimeout() {}

        /** Reports that batches stay small, because segmentation offload loses packets. */
        default void onBatchesLimited() {}
    }

    /** See {@link #sizeTest}. */
    public enum SizeTest {
        NONE,
        FULL,
        SMALL
    }

    private final SentPackets[] spaces = {new SentPackets(), new SentPackets(), new SentPackets()};
    private final Listener listener;
    private final Pacer pacer = new Pacer();
    private RttEstimator rtt = new RttEstimator();
    private Bbr controller = new Bbr();
    private MtuDiscovery mtu = new MtuDiscovery(PacketHeader.BASE_DATAGRAM_BYTES);
    private BaseSizeCheck baseSize = new BaseSizeCheck();
    private BatchLimit batches = new BatchLimit();
    private long maxAckDelayNs = Numeric.MAX_ACK_DELAY.defaultValue * MS;
    private int ackDelayExponent = (int) Numeric.ACK_DELAY_EXPONENT.defaultValue;
    private boolean confirmed;

    /** Whether this is a client whose server may still be bound by the amplification limit. */
    private boolean awaitsValidation;

    private int backoff;
    private long lastEventNs;
    private long pacingNs = Env.NEVER;
    private long sentPackets;
    private long lostPackets;

    Recovery(boolean client, long nowNs) {
        this(client, new Listener() {}, nowNs);
    }

    public Recovery(boolean client, Listener listener, long nowNs) {
        this.listener = listener;
        awaitsValidation = client;
        lastEventNs = nowNs;
    }

    public void onParameters(TransportParameters remote, int datagramBytesMax) {
        maxAckDelayNs = remote.get(Numeric.MAX_ACK_DELAY) * MS;
        ackDelayExponent = (int) remote.get(Numeric.ACK_DELAY_EXPONENT);
        mtu = new MtuDiscovery((int) Math.min(datagramBytesMax, remote.get(Numeric.MAX_UDP_PAYLOAD_SIZE)));
    }

    public void onHandshakeConfirmed() {
        confirmed = true;
        awaitsValidation = false;
    }

    /** Forgets the packets of a space whose keys are discarded (RFC 9002 §6.4). */
    public void discard(Space space) {
        of(space).clear();
        backoff = 0;
    }

    /** Queues everything in flight again and forgets the path, after a Retry (RFC 9002 §6.3) or a migration (RFC 9000 §9.4). */
    public void restart() {
        for (SentPackets sent : spaces) {
            sent.requeue(Integer.MAX_VALUE);
            sent.clear();
            sent.reordering = new Reordering();
        }
        rtt = new RttEstimator();
        controller = new Bbr();
        mtu = new MtuDiscovery(mtu.bytesMax);
        baseSize = new BaseSizeCheck();
        batches = new BatchLimit();
        backoff = 0;
    }

    /** Releases the records that a burst has left behind, unless packets are in flight. */
    public void trim() {
        if (bytesInFlight() == 0) {
            of(Space.APPLICATION).clear();
        }
    }

    /** Returns whether the records of a burst have been mostly unused since the given time, as they are under light traffic. */
    public boolean hasUnusedRecordsSince(long timeNs) {
        return of(Space.APPLICATION).isOversizedSince(timeNs);
    }

    // ---- sending

    /** Returns whether congestion control allows a datagram. If only the pacer objects, {@link #deadlineNs} includes its time. */
    public boolean maySend(int bytes, long nowNs) {
        pacingNs = Env.NEVER;
        if (bytesInFlight() + bytes > windowBytes() || of(Space.APPLICATION).size() >= PACKETS_MAX) {
            return false;
        }
        double rate = pacingRate();
        if (!pacer.allows(bytes, rate, nowNs)) {
            pacingNs = pacer.nextNs(rate);
        }
        return pacingNs == Env.NEVER;
    }

    /** Records that the sender had nothing to send although it was allowed to. */
    public void onApplicationLimited() {
        controller.delivery.onApplicationLimited(bytesInFlight());
    }

    /** Returns whether a probe timeout demands an ack-eliciting packet, whatever the congestion window. */
    public boolean needsProbe(Space space) {
        return of(space).probes > 0;
    }

    /**
     * Returns the part of the next packet in a test of the base size. The first of the two probes is padded to
     * that size, and the second is as small as possible, so that its acknowledgment tells a size limit from an outage.
     */
    public SizeTest sizeTest() {
        SentPackets sent = of(Space.APPLICATION);
        if (sent.probes == 0
                || sent.bytesInFlight < PacketHeader.BASE_DATAGRAM_BYTES
                || (backoff < SIZE_TEST_BACKOFF && !baseSize.isSuspect())) {
            return SizeTest.NONE;
        }
        return sent.probes == PROBE_PACKETS ? SizeTest.FULL : SizeTest.SMALL;
    }

    /** Returns the most datagrams that the driver may get at once. The handshake and the probes must not depend on the offload. */
    public int batchDatagramsMax(long nowNs) {
        return !confirmed || needsProbe(Space.APPLICATION) ? 1 : batches.datagramsMax(nowNs);
    }

    /** Queues frames in flight again, for a probe that has no new data. */
    public void requeueForProbe(Space space) {
        of(space).requeue(space == Space.APPLICATION ? PROBE_PACKETS : Integer.MAX_VALUE);
    }

    /** Returns the record for the next packet of a space. It has no effect unless it is passed to {@link #onSent}. */
    public SentPacket draft(Space space) {
        return of(space).draft();
    }

    /** Uses up a packet number for a packet that takes no part in recovery, because it may be sent on another path. */
    public long takeNumber(Space space) {
        return of(space).nextNumber++;
    }

    public void onSent(Space space, SentPacket packet, int bytes, Env<?> env) {
        SentPackets sent = of(space);
        packet.bytes = bytes;
        packet.sentNs = env.nowNs();
        sentPackets++;
        if (packet.ackEliciting) {
            controller.delivery.onSent(packet, bytesInFlight());
            pacer.onSent(bytes);
            mtu.onSent(packet);
            batches.onSent(packet);
            sent.bytesInFlight += bytes;
            sent.lastAckElicitingNs = packet.sentNs;
            sent.probes = Math.max(0, sent.probes - 1);
            lastEventNs = packet.sentNs;
        }
        if (packet.ackEliciting || sent.size() < OPTIONAL_PACKETS_MAX) {
            sent.keepDraft();
        }
        sent.nextNumber++;
        if (space == Space.APPLICATION) {
            sent.skipAtRandom(env.random());
        }
    }

    // ---- acknowledgments

    public void onAck(Space space, AckFrame ack, Env<?> env) throws TransportException {
        SentPackets sent = of(space);
        if (ack.largest(0) >= sent.nextNumber || ack.intersects(sent.skipped)) {
            throw TransportError.PROTOCOL_VIOLATION.exception("an acknowledged packet was never sent");
        }
        long nowNs = env.nowNs();
        sent.reordering.onAck(ack, lossRttNs(), nowNs);
        boolean advanced = ack.largest(0) > sent.largestAcked;
        awaitsValidation &= space == Space.INITIAL;
        long priorInFlight = sent.bytesInFlight;
        SentPacket newest = acknowledge(sent, ack, nowNs);
        sent.largestAcked = Math.max(sent.largestAcked, ack.largest(0));
        long ackedBytes = priorInFlight - sent.bytesInFlight;
        long sampleNs = newest == null ? 0 : nowNs - newest.sentNs;
        if (newest != null && ackedBytes > 0 && newest.number == ack.largest(0)) {
            long delayNs = space == Space.INITIAL ? 0 : ack.delayNs(ackDelayExponent);
            rtt.add(sampleNs, confirmed ? Math.min(delayNs, maxAckDelayNs) : delayNs, nowNs);
        }
        boolean persistent = detectLosses(space, nowNs);
        if (newest != null || advanced) {
            lastEventNs = nowNs;
            // Probes bypass the limit on records, so only the backoff restrains them there.
            backoff = awaitsValidation || sent.size() >= PACKETS_MAX ? backoff : 0;
        }
        if (ackedBytes > 0) {
            controller.onLateness(sent.reordering.latenessNs());
            controller.onAck(ackedBytes, sampleNs, bytesInFlight(), env);
        }
        if (persistent) {
            controller.onPersistentCongestion();
        }
    }

    /** Returns the newest of the newly acknowledged packets. The work depends on the records, and not on the width of the ranges. */
    private @Nullable SentPacket acknowledge(SentPackets sent, AckFrame ack, long nowNs) {
        SentPacket newest = null;
        for (int range = ack.ranges() - 1; range >= 0; range--) {
            for (int i = sent.indexOf(ack.smallest(range));
                    i < sent.size() && sent.get(i).number <= ack.largest(range);
                    i++) {
                SentPacket packet = sent.get(i);
                if (packet.acked) {
                    continue;
                }
                packet.acked = true;
                if (packet.ackEliciting) {
                    sent.bytesInFlight -= packet.bytes;
                    controller.delivery.onAcked(packet, nowNs);
                    mtu.onAcked(packet, nowNs);
                    baseSize.onAcked(packet);
                    batches.onAcked(packet, nowNs);
                    if (packet.number < sent.largestAcked) {
                        sent.reordering.onOvertaken(packet.sentNs, lossRttNs(), nowNs);
                    }
                }
                packet.reportAcked();
                newest = packet;
            }
        }
        return newest;
    }

    /** Removes the acknowledged and the lost packets from the front of the ring, and returns whether congestion is persistent. */
    private boolean detectLosses(Space space, long nowNs) {
        SentPackets sent = of(space);
        long delayNs = sent.reordering.lossDelayNs(lossRttNs());
        long lostSinceNs = Env.NEVER;
        boolean persistent = false;
        sent.lossNs = Env.NEVER;
        for (; sent.size() > 0 && sent.get(0).number <= sent.largestAcked; sent.removeFirst()) {
            SentPacket packet = sent.get(0);
            if (packet.acked) {
                lostSinceNs = Env.NEVER;
            } else if (packet.ackEliciting) {
                if (nowNs < packet.sentNs + delayNs
                        && !sent.reordering.isLostBehind(sent.largestAcked - packet.number)) {
                    sent.lossNs = packet.sentNs + delayNs;
                    break;
                }
                onLost(space, packet, nowNs);
                if (!packet.mtuProbe && packet.sentNs > rtt.firstSampleNs) {
                    lostSinceNs = Math.min(lostSinceNs, packet.sentNs);
                    persistent |= packet.sentNs - lostSinceNs > PERSISTENT_CONGESTION_THRESHOLD * probeTimeoutNs();
                }
            }
        }
        return persistent;
    }

    private long lossRttNs() {
        return Math.max(rtt.latestNs, rtt.smoothedNs);
    }

    private void onLost(Space space, SentPacket packet, long nowNs) {
        SentPackets sent = of(space);
        listener.onPacketLost(space, packet.number);
        sent.bytesInFlight -= packet.bytes;
        int datagramBytes = mtu.bytes;
        mtu.onLost(packet, nowNs);
        if (mtu.bytes < datagramBytes) {
            controller.onBlackHole();
        }
        if (!packet.mtuProbe) {
            lostPackets++;
            controller.onLost(packet.bytes);
            sent.reordering.onLost(packet, nowNs);
            baseSize.onLost(packet, nowNs);
            if (batches.onLost(packet, nowNs)) {
                listener.onBatchesLimited();
            }
        }
        packet.reportLost();
    }

    // ---- timers

    /** Returns the next deadline. A sender that the amplification limit blocks can neither probe nor pace. */
    public long deadlineNs(boolean blocked) {
        long lossNs = lossNs();
        return blocked ? lossNs : Math.min(pacingNs, lossNs == Env.NEVER ? probeNs() : lossNs);
    }

    /** Handles the loss detection timer if it has expired. */
    public void onTime(boolean blocked, boolean hasHandshakeKeys, long nowNs) {
        for (int i = 0; i < spaces.length; i++) {
            if (spaces[i].lossNs <= nowNs && detectLosses(Space.ALL.get(i), nowNs)) {
                controller.onPersistentCongestion();
            }
        }
        if (blocked || lossNs() != Env.NEVER || probeNs() > nowNs) {
            return;
        }
        for (SentPackets sent : spaces) {
            sent.probes = sent.bytesInFlight > 0 ? PROBE_PACKETS : 0;
        }
        if (awaitsValidation) {
            SentPackets unblocking = of(hasHandshakeKeys ? Space.HANDSHAKE : Space.INITIAL);
            unblocking.probes = Math.max(1, unblocking.probes);
        }
        backoff = Math.min(backoff + 1, BACKOFF_MAX);
        listener.onProbeTimeout();
    }

    private long lossNs() {
        return Math.min(spaces[0].lossNs, Math.min(spaces[1].lossNs, spaces[2].lossNs));
    }

    private long probeNs() {
        if (confirmed) {
            return probeNs(Space.APPLICATION, probeTimeoutNs());
        }
        long timeoutNs = rtt.probeTimeoutNs();
        long earliestNs = Math.min(probeNs(Space.INITIAL, timeoutNs), probeNs(Space.HANDSHAKE, timeoutNs));
        return earliestNs == Env.NEVER && awaitsValidation ? lastEventNs + (timeoutNs << backoff) : earliestNs;
    }

    private long probeNs(Space space, long timeoutNs) {
        return of(space).bytesInFlight == 0 ? Env.NEVER : of(space).lastAckElicitingNs + (timeoutNs << backoff);
    }

    // ---- state

    /** Returns the probe timeout without backoff. */
    public long probeTimeoutNs() {
        return rtt.probeTimeoutNs() + maxAckDelayNs;
    }

    /** Estimates the memory of the packet records. */
    public long memoryBytes() {
        return spaces[0].memoryBytes() + spaces[1].memoryBytes() + spaces[2].memoryBytes();
    }

    public long minRttNs() {
        return rtt.minNs;
    }

    public long smoothedRttNs() {
        return rtt.smoothedNs;
    }

    /** Returns the pacing rate in bytes per second. */
    public double pacingRate() {
        return controller.pacingRate(rtt.smoothedNs);
    }

    /** Returns BBR's state, such as {@code probe_bw}. */
    public String congestionState() {
        return controller.state();
    }

    public long windowBytes() {
        return controller.windowBytes();
    }

    public long bytesInFlight() {
        return spaces[0].bytesInFlight + spaces[1].bytesInFlight + spaces[2].bytesInFlight;
    }

    public long largestAcked(Space space) {
        return of(space).largestAcked;
    }

    public long sentPackets() {
        return sentPackets;
    }

    /** Returns whether the path carries small packets, but none of the base size. */
    public boolean isPathTooSmall() {
        return baseSize.hasFailed();
    }

    public long lostPackets() {
        return lostPackets;
    }

    /** Returns the largest datagram that the path is known to carry. */
    public int datagramBytes() {
        return mtu.bytes;
    }

    /** Returns the size of the MTU probe that is due, or 0. */
    public int mtuProbeBytes(long nowNs) {
        return confirmed ? mtu.probeBytes(nowNs) : 0;
    }

    private SentPackets of(Space space) {
        return spaces[space.ordinal()];
    }
}
