package dev.starling.internal.nat.stun;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.Optional;

/** Encodes and decodes the big-endian numbers and the addresses in STUN messages. */
final class StunFields {
    static final int COOKIE = 0x2112a442;

    private static final int FAMILY_4 = 1;
    private static final int FAMILY_6 = 2;
    private static final int ADDRESS_AT = 4;

    private StunFields() {}

    static int u16(byte[] in, int at) {
        return (in[at] & 0xff) << 8 | (in[at + 1] & 0xff);
    }

    static int u32(byte[] in, int at) {
        return u16(in, at) << 16 | u16(in, at + 2);
    }

    static void putU16(byte[] out, int at, int value) {
        out[at] = (byte) (value >>> 8);
        out[at + 1] = (byte) value;
    }

    static void putU32(byte[] out, int at, int value) {
        putU16(out, at, value >>> 16);
        putU16(out, at + 2, value);
    }

    static Bytes u32(int value) {
        byte[] out = new byte[4];
        putU32(out, 0, value);
        return Bytes.wrap(out);
    }

    /**
     * Returns the mask for XOR-encoded addresses: the magic cookie followed by the transaction id, or an RFC 3489
     * client's 16-byte id.
     */
    static Bytes mask(Bytes transaction) {
        return transaction.length() == StunMessage.TRANSACTION_BYTES
                ? Bytes.concat(u32(COOKIE), transaction)
                : transaction;
    }

    /**
     * Encodes an address.
     *
     * @param mask the 16-byte XOR mask, or empty for a plain address
     */
    static Bytes address(Endpoint address, Bytes mask) {
        byte[] ip = address.ip().toArray();
        byte[] out = new byte[ADDRESS_AT + ip.length];
        out[1] = (byte) (address.ip().v4() ? FAMILY_4 : FAMILY_6);
        putU16(out, 2, address.port());
        System.arraycopy(ip, 0, out, ADDRESS_AT, ip.length);
        apply(mask, out);
        return Bytes.wrap(out);
    }

    static Optional<Endpoint> address(Bytes value, Bytes mask) {
        byte[] in = value.toArray();
        int length = in.length < ADDRESS_AT ? 0 : in[1] == FAMILY_4 ? 4 : in[1] == FAMILY_6 ? 16 : 0;
        if (length == 0 || in.length != ADDRESS_AT + length) {
            return Optional.empty();
        }
        apply(mask, in);
        byte[] ip = new byte[length];
        System.arraycopy(in, ADDRESS_AT, ip, 0, length);
        return Optional.of(new Endpoint(IpAddress.of(ip), u16(in, 2)));
    }

    private static void apply(Bytes mask, byte[] address) {
        if (mask.isEmpty()) {
            return;
        }
        address[2] ^= mask.at(0);
        address[3] ^= mask.at(1);
        for (int i = ADDRESS_AT; i < address.length; i++) {
            address[i] ^= mask.at(i - ADDRESS_AT);
        }
    }
}
