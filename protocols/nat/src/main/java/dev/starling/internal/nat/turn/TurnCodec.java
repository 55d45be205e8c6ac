package dev.starling.internal.nat.turn;

import dev.starling.core.Bytes;
import dev.starling.internal.nat.stun.StunAttribute;
import dev.starling.internal.nat.stun.StunCodec;
import dev.starling.internal.nat.stun.StunMessage;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The parts of the TURN wire format that client and server share (RFC 8656): methods, error codes and ChannelData
 * messages.
 */
final class TurnCodec {
    static final int ALLOCATE = 3;
    static final int REFRESH = 4;
    static final int SEND = 6;
    static final int DATA = 7;
    static final int CREATE_PERMISSION = 8;
    static final int CHANNEL_BIND = 9;

    /** The REQUESTED-TRANSPORT value for UDP, which has the protocol number in its highest byte. */
    static final int UDP = 17 << 24;

    static final int UNAUTHORIZED = 401;
    static final int ALLOCATION_MISMATCH = 437;
    static final int STALE_NONCE = 438;

    static final int CHANNEL_MIN = 0x4000;
    static final int CHANNEL_MAX = 0x4fff;
    /** The highest channel number of RFC 5766 §11, which coturn's client uses although §11.2 excludes it. */
    static final int OLD_CHANNEL_MAX = 0x7fff;

    static final int CHANNEL_HEADER_BYTES = 4;

    /**
     * The comprehension-required attributes that are supported in indications. An indication with any other, such as
     * DONT-FRAGMENT, is dropped (RFC 8489 §6.3.2).
     */
    static final Set<Integer> INDICATION_ATTRIBUTES = Set.of(
            StunAttribute.XOR_PEER_ADDRESS,
            StunAttribute.DATA,
            StunAttribute.USERNAME,
            StunAttribute.REALM,
            StunAttribute.NONCE);

    private TurnCodec() {}

    static Bytes transaction(RandomGenerator random) {
        byte[] id = new byte[StunMessage.TRANSACTION_BYTES];
        random.nextBytes(id);
        return Bytes.wrap(id);
    }

    /**
     * Returns whether a datagram is a ChannelData message: channel number, length and data. Over UDP, padding is
     * optional (RFC 8656 §12.4).
     */
    static boolean isChannelData(byte[] datagram) {
        return datagram.length >= CHANNEL_HEADER_BYTES
                && (datagram[0] & 0xc0) == 0x40
                && datagram.length - CHANNEL_HEADER_BYTES >= u16(datagram, 2);
    }

    static int channel(byte[] channelData) {
        return u16(channelData, 0);
    }

    /** Returns the application data of a ChannelData message. */
    static byte[] content(byte[] channelData) {
        byte[] content = new byte[u16(channelData, 2)];
        System.arraycopy(channelData, CHANNEL_HEADER_BYTES, content, 0, content.length);
        return content;
    }

    static byte[] channelData(int channel, byte[] content) {
        byte[] out = new byte[CHANNEL_HEADER_BYTES + content.length];
        out[0] = (byte) (channel >>> 8);
        out[1] = (byte) channel;
        out[2] = (byte) (content.length >>> 8);
        out[3] = (byte) content.length;
        System.arraycopy(content, 0, out, CHANNEL_HEADER_BYTES, content.length);
        return out;
    }

    /** Returns whether a datagram is a STUN message with a method other than Binding. */
    static boolean isTurn(byte[] datagram) {
        return StunCodec.isStun(datagram) && (u16(datagram, 0) & 0x3eef) != StunMessage.BINDING;
    }

    /**
     * Returns whether a datagram is a Binding indication, which clients send as a NAT keep-alive. It needs no response.
     */
    static boolean isKeepAlive(byte[] datagram) {
        return StunCodec.isStun(datagram) && u16(datagram, 0) == (0x10 | StunMessage.BINDING);
    }

    private static int u16(byte[] in, int at) {
        return (in[at] & 0xff) << 8 | (in[at + 1] & 0xff);
    }
}
