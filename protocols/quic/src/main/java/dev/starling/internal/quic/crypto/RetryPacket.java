package dev.starling.internal.quic.crypto;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.packet.CipherSuite;
import dev.starling.internal.core.crypto.packet.PayloadCipher;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.WireWriter;
import org.jspecify.annotations.Nullable;

/** Encodes and verifies Retry packets (RFC 9000 §17.2.5 and RFC 9001 §5.8). */
public final class RetryPacket {
    private static final Bytes KEY = Bytes.fromHex("be0c690b9f66575a1d766b54e368c84e");
    private static final Bytes NONCE = Bytes.fromHex("461599d35d632bf2239825bb");
    private static final int UNUSED_BITS = 0x0f;

    private RetryPacket() {}

    public static void write(WireWriter out, Bytes originalId, Bytes destinationId, Bytes sourceId, Bytes token) {
        int start = out.position();
        PacketHeader.writeLong(
                out,
                PacketHeader.Type.RETRY.ordinal() << 4 | UNUSED_BITS,
                PacketHeader.VERSION,
                destinationId,
                sourceId);
        out.bytes(token);
        out.bytes(tag(originalId, Bytes.of(out.array(), start, out.position() - start)));
    }

    /** Returns the token of a Retry packet, or null if its integrity tag is wrong. */
    public static @Nullable Bytes verify(PacketHeader retry, Bytes originalId) {
        int tag = retry.end - PayloadCipher.TAG_BYTES;
        Bytes expected = tag(originalId, Bytes.of(retry.array, retry.start, tag - retry.start));
        return expected.equals(Bytes.of(retry.array, tag, PayloadCipher.TAG_BYTES))
                ? Bytes.of(retry.array, retry.body, tag - retry.body)
                : null;
    }

    private static Bytes tag(Bytes originalId, Bytes packet) {
        int length = 1 + originalId.length() + packet.length();
        byte[] pseudoPacket = new WireWriter(length + PayloadCipher.TAG_BYTES)
                .u8(originalId.length())
                .bytes(originalId)
                .bytes(packet)
                .array();
        // A cipher of the JDK refuses to use a nonce twice, so each tag needs a new one.
        new PayloadCipher(CipherSuite.AES_128_GCM, KEY.backingArray(), NONCE.backingArray())
                .encrypt(0, pseudoPacket, 0, length, length);
        return Bytes.of(pseudoPacket, length, PayloadCipher.TAG_BYTES);
    }
}
