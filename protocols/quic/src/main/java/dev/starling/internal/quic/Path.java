package dev.starling.internal.quic;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.quic.wire.FrameType;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One address of the remote peer, with its amplification limit and its validation (RFC 9000 §8). */
public final class Path {
    private static final int AMPLIFICATION_FACTOR = 3;
    private static final int FRAME_BYTES = 1 + Long.BYTES;
    private static final int RESPONSES_MAX = 4;
    private static final int CHALLENGES_MAX = 8;

    /** Three probe timeouts at the initial RTT, since a new path may be much slower than the old one (RFC 9000 §8.2.4). */
    private static final long VALIDATION_NS_MIN = 3 * SECOND;

    private record Challenge(long data, boolean expanded) {}

    final Endpoint address;
    public RemoteIds.Id remoteId;

    /** The address to which a client sends on this path. It is null on a client, and while the driver does not know it. */
    @Nullable
    IpAddress local;

    /** Whether the remote peer has proven that it receives at this address. */
    boolean validated;

    private final List<Challenge> challenges = new ArrayList<>(0);
    private final List<Long> responses = new ArrayList<>(0);
    private long allowanceBytes;
    private long challengeNs = Env.NEVER;
    private long intervalNs;
    private long abandonNs = Env.NEVER;

    Path(Endpoint address, RemoteIds.Id remoteId, boolean validated) {
        this.address = address;
        this.remoteId = remoteId;
        this.validated = validated;
    }

    void onReceived(int bytes) {
        allowanceBytes += (long) AMPLIFICATION_FACTOR * bytes;
    }

    void onSent(int bytes) {
        allowanceBytes -= bytes;
    }

    /** Returns the size that the amplification limit allows for the next datagram, up to 1,200 bytes. */
    int allowedBytes() {
        return validated
                ? PacketHeader.BASE_DATAGRAM_BYTES
                : (int) Math.min(allowanceBytes, PacketHeader.BASE_DATAGRAM_BYTES);
    }

    /** Returns whether the amplification limit holds back everything except path validation. */
    boolean isBlocked() {
        return allowedBytes() < PacketHeader.BASE_DATAGRAM_BYTES;
    }

    boolean isValidating() {
        return abandonNs != Env.NEVER;
    }

    void validate(long probeTimeoutNs, long nowNs) {
        if (!isValidating()) {
            challengeNs = nowNs;
            intervalNs = probeTimeoutNs;
            abandonNs = nowNs + Math.max(3 * probeTimeoutNs, VALIDATION_NS_MIN);
        }
    }

    /** Ends a validation whose time is over, and returns whether it did. */
    boolean pollFailure(long nowNs) {
        boolean failed = nowNs >= abandonNs;
        if (failed) {
            endValidation();
        }
        return failed;
    }

    private void endValidation() {
        challenges.clear();
        challengeNs = Env.NEVER;
        abandonNs = Env.NEVER;
    }

    void onChallenge(long data) {
        if (responses.size() == RESPONSES_MAX) {
            responses.removeFirst();
        }
        responses.add(data);
    }

    /** Handles a PATH_RESPONSE. If the challenge was too small to validate the MTU, another one follows (RFC 9000 §8.2.3). */
    void onResponse(long data, long nowNs) {
        if (challenges.contains(new Challenge(data, true))) {
            validated = true;
            endValidation();
        } else if (!validated && challenges.contains(new Challenge(data, false))) {
            validated = true;
            challenges.clear();
            challengeNs = nowNs;
            abandonNs = Math.max(abandonNs, nowNs + VALIDATION_NS_MIN);
        }
    }

    boolean hasFrames(long nowNs) {
        return (nowNs >= challengeNs || !responses.isEmpty()) && hasAllowance();
    }

    private boolean hasAllowance() {
        return allowedBytes() >= PacketBuilder.OVERHEAD_BYTES_MAX;
    }

    void write(WireWriter out, Env<?> env) {
        if (env.nowNs() >= challengeNs) {
            Challenge challenge = new Challenge(env.random().nextLong(), !isBlocked());
            challenges.add(challenge);
            out.u8(FrameType.PATH_CHALLENGE).number(Long.BYTES, challenge.data);
            challengeNs = challenges.size() < CHALLENGES_MAX
                    ? env.nowNs() + (intervalNs << (challenges.size() - 1))
                    : Env.NEVER;
        }
        while (!responses.isEmpty() && out.remaining() >= FRAME_BYTES) {
            out.u8(FrameType.PATH_RESPONSE).number(Long.BYTES, responses.removeFirst());
        }
    }

    long deadlineNs() {
        return hasAllowance() ? Math.min(challengeNs, abandonNs) : abandonNs;
    }
}
