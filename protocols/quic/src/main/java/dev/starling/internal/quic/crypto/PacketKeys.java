package dev.starling.internal.quic.crypto;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.crypto.packet.CipherSuite;
import dev.starling.internal.core.crypto.packet.HeaderCipher;
import dev.starling.internal.core.crypto.packet.PayloadCipher;
import dev.starling.internal.libp2p.security.handshake.TlsKeySchedule;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.PacketNumbers;
import dev.starling.internal.quic.wire.WireReader;

/** The keys that protect the packets of one direction, encryption level and key phase (RFC 9001 §5). */
public final class PacketKeys {
    private static final Bytes INITIAL_SALT = Bytes.fromHex("38762cf7f55934b34d179ae6a4c80cadccbb7f0a");

    private final CipherSuite suite;
    private final byte[] secret;
    private final HeaderCipher headerCipher;
    private final PayloadCipher payloadCipher;

    public PacketKeys(CipherSuite suite, byte[] secret) {
        this(suite, secret, new HeaderCipher(suite, expand(secret, "quic hp", suite.keyBytes)));
    }

    private PacketKeys(CipherSuite suite, byte[] secret, HeaderCipher headerCipher) {
        this.suite = suite;
        this.secret = secret;
        this.headerCipher = headerCipher;
        payloadCipher = new PayloadCipher(
                suite, expand(secret, "quic key", suite.keyBytes), expand(secret, "quic iv", PayloadCipher.IV_BYTES));
    }

    /** Derives the keys for the Initial packets of one side from the ID to which the client sends its first ones. */
    public static PacketKeys initial(Bytes destinationId, boolean ofClient) {
        byte[] common = Hashes.hmacSha256(INITIAL_SALT.backingArray(), destinationId.backingArray());
        return new PacketKeys(
                CipherSuite.AES_128_GCM,
                expand(common, ofClient ? "client in" : "server in", TlsKeySchedule.HASH_BYTES));
    }

    private static byte[] expand(byte[] secret, String label, int bytes) {
        return TlsKeySchedule.expandLabel(secret, label, TlsKeySchedule.NO_CONTEXT, bytes);
    }

    /** Derives the keys of the next key phase, which keep the header protection key (RFC 9001 §6.1). */
    public PacketKeys next() {
        return new PacketKeys(suite, expand(secret, "quic ku", TlsKeySchedule.HASH_BYTES), headerCipher);
    }

    /** Protects a packet in place, and writes the tag at {@code end}. */
    public void protect(long number, byte[] packet, int start, int numberOffset, int end) {
        int numberBytes = numberBytes(packet[start]);
        payloadCipher.encrypt(number, packet, start, numberOffset + numberBytes, end);
        byte[] mask = headerCipher.mask(packet, numberOffset + PacketNumbers.BYTES_MAX);
        maskFlags(packet, start, mask);
        maskNumber(packet, numberOffset, numberBytes, mask);
    }

    /** Removes header protection in place, and returns the packet number, which is not yet authenticated. */
    public long unprotectHeader(PacketHeader header, long largestReceived) {
        byte[] packet = header.array;
        byte[] mask = headerCipher.mask(packet, header.body + PacketNumbers.BYTES_MAX);
        maskFlags(packet, header.start, mask);
        int numberBytes = numberBytes(packet[header.start]);
        maskNumber(packet, header.body, numberBytes, mask);
        long truncated = WireReader.numberAt(packet, header.body, PacketNumbers.BYTES_MAX)
                >>> (Byte.SIZE * (PacketNumbers.BYTES_MAX - numberBytes));
        return PacketNumbers.decode(truncated, numberBytes, largestReceived);
    }

    /** Decrypts the payload after {@link #unprotectHeader}. Returns its length, or -1 if the packet is not authentic. */
    public int decrypt(PacketHeader header, long number, byte[] plaintext) {
        int payload = header.body + numberBytes(header.array[header.start]);
        return payloadCipher.decrypt(number, header.array, header.start, payload, header.end, plaintext);
    }

    private static int numberBytes(byte flags) {
        return (flags & 3) + 1;
    }

    private static void maskFlags(byte[] packet, int start, byte[] mask) {
        packet[start] ^= (byte) (mask[0] & ((packet[start] & PacketHeader.LONG_BIT) == 0 ? 0x1f : 0x0f));
    }

    /** Visits four bytes in any case, so that no branch depends on the packet number's length (RFC 9001 §9.5). */
    private static void maskNumber(byte[] packet, int offset, int numberBytes, byte[] mask) {
        for (int i = 0; i < PacketNumbers.BYTES_MAX; i++) {
            packet[offset + i] ^= (byte) (mask[1 + i] & ((i - numberBytes) >> 31));
        }
    }
}
