package dev.starling.internal.quic.crypto;

import dev.starling.core.Bytes;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.PacketNumbers;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.TransportError;
import dev.starling.internal.quic.wire.TransportException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The keys of a connection at each encryption level, with key updates and the limits on their use (RFC 9001 §6). */
public final class ConnectionKeys {
    private final AeadLimits limits;
    private final Map<Space, PacketKeys> reading = new EnumMap<>(Space.class);
    private final Map<Space, PacketKeys> writing = new EnumMap<>(Space.class);
    private @Nullable PacketKeys previous;

    /** These keys are derived in advance, so that a forged Key Phase bit causes no derivation (RFC 9001 §6.3). */
    private @Nullable PacketKeys next;

    private long readPhase;
    private long writePhase;
    private long updatedNs;
    private long firstReceived;
    private long largestReceived = PacketNumbers.NONE;
    private long largestWithOlderKeys = PacketNumbers.NONE;
    private long firstSent;
    private long sentInPhase;
    private long forgeries;

    public ConnectionKeys(AeadLimits limits) {
        this.limits = limits;
    }

    public void installInitial(Bytes destinationId, boolean client) {
        reading.put(Space.INITIAL, PacketKeys.initial(destinationId, !client));
        writing.put(Space.INITIAL, PacketKeys.initial(destinationId, client));
    }

    public void installRead(Space space, PacketKeys keys) {
        reading.put(space, keys);
        if (space == Space.APPLICATION) {
            next = keys.next();
        }
    }

    public void installWrite(Space space, PacketKeys keys) {
        writing.put(space, keys);
    }

    public void discard(Space space) {
        reading.remove(space);
        writing.remove(space);
    }

    /** Returns whether both directions have keys. For 1-RTT packets, that is so once the handshake is complete. */
    public boolean has(Space space) {
        return reading.containsKey(space) && writing.containsKey(space);
    }

    /** Returns the number of key updates that both sides have made. */
    public long updates() {
        return readPhase;
    }

    /** Sets the Key Phase bit of a packet, and protects it like {@link PacketKeys#protect}. */
    public void protect(Space space, long number, byte[] packet, int start, int numberOffset, int end) {
        if (space == Space.APPLICATION) {
            packet[start] |= (byte) phaseBit(writePhase);
            if (sentInPhase++ == 0) {
                firstSent = number;
            }
        }
        Objects.requireNonNull(writing.get(space)).protect(number, packet, start, numberOffset, end);
    }

    /** See {@link PacketKeys#unprotectHeader}. */
    public long unprotectHeader(Space space, PacketHeader header, long largest) {
        return Objects.requireNonNull(reading.get(space)).unprotectHeader(header, largest);
    }

    /** Decrypts like {@link PacketKeys#decrypt}, and follows a key update of the remote peer. */
    public int decrypt(Space space, PacketHeader header, long number, byte[] plaintext, long nowNs)
            throws TransportException {
        boolean otherPhase = space == Space.APPLICATION
                && (header.array[header.start] & PacketHeader.KEY_PHASE_BIT) != phaseBit(readPhase);
        boolean delayed = previous != null && number < firstReceived;
        PacketKeys other = delayed ? previous : next;
        PacketKeys keys = Objects.requireNonNull(otherPhase ? other : reading.get(space));
        int length = keys.decrypt(header, number, plaintext);
        if (length < 0) {
            if (++forgeries > limits.integrity()) {
                throw TransportError.AEAD_LIMIT_REACHED.exception("too many packets have failed authentication");
            }
        } else if (space == Space.APPLICATION) {
            if (otherPhase && !delayed) {
                updateRead(keys, number, nowNs);
            } else if (otherPhase) {
                largestWithOlderKeys = Math.max(largestWithOlderKeys, number);
            } else {
                requireAfter(number, largestWithOlderKeys);
                firstReceived = Math.min(firstReceived, number);
            }
            largestReceived = Math.max(largestReceived, number);
        }
        return length;
    }

    private static void requireAfter(long number, long withOlderKeys) throws TransportException {
        if (number <= withOlderKeys) {
            throw TransportError.KEY_UPDATE_ERROR.exception("a later packet was protected with older keys");
        }
    }

    private void updateRead(PacketKeys keys, long number, long nowNs) throws TransportException {
        requireAfter(number, largestReceived);
        largestWithOlderKeys = largestReceived;
        if (writePhase == readPhase) {
            if (readPhase > 0 && sentInPhase == 0) {
                throw TransportError.KEY_UPDATE_ERROR.exception("the previous key update has not been acknowledged");
            }
            updateWrite();
        }
        previous = reading.get(Space.APPLICATION);
        installRead(Space.APPLICATION, keys);
        readPhase++;
        firstReceived = number;
        updatedNs = nowNs;
    }

    private void updateWrite() {
        writing.put(
                Space.APPLICATION,
                Objects.requireNonNull(writing.get(Space.APPLICATION)).next());
        writePhase++;
        sentInPhase = 0;
    }

    /** Discards old keys after three probe timeouts, and initiates a key update if one is due. Call this before each burst. */
    public void maintain(boolean confirmed, long largestAcked, long probeTimeoutNs, long nowNs)
            throws TransportException {
        if (nowNs - updatedNs >= 3 * probeTimeoutNs) {
            previous = null;
        }
        if (sentInPhase >= limits.update()
                && confirmed
                && writePhase == readPhase
                && largestAcked >= firstSent
                && previous == null) {
            updateWrite();
        }
        if (sentInPhase >= limits.confidentiality()) {
            throw TransportError.AEAD_LIMIT_REACHED.exception("the keys are exhausted and cannot be updated");
        }
    }

    private static int phaseBit(long phase) {
        return (int) (phase & 1) * PacketHeader.KEY_PHASE_BIT;
    }
}
