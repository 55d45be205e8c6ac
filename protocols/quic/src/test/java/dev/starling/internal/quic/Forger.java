package dev.starling.internal.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.quic.crypto.AeadLimits;
import dev.starling.internal.quic.crypto.ConnectionKeys;
import dev.starling.internal.quic.crypto.PacketKeys;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.WireWriter;
import java.util.Arrays;

/** Builds the packets of a misbehaving peer. */
final class Forger {
    private Forger() {}

    static Bytes hex(String text) {
        return Bytes.fromHex(text.replace(" ", ""));
    }

    /** Encodes a frame whose fields are all integers. */
    static Bytes frame(long... fields) {
        WireWriter out = new WireWriter(100);
        Arrays.stream(fields).forEach(out::varint);
        return out.toBytes();
    }

    /** Returns a 1-RTT packet with the keys and the next packet number of a connection. */
    static byte[] packet(QuicConnection sender, int flags, Bytes frames) {
        long number = sender.recovery.takeNumber(Space.APPLICATION);
        WireWriter out = new WireWriter(29 + frames.length());
        out.u8(0x43 | flags)
                .bytes(sender.paths.active.remoteId.bytes)
                .number(4, number)
                .bytes(frames);
        sender.keys.protect(Space.APPLICATION, number, out.array(), 0, 9, out.position());
        return out.array();
    }

    static void inject(Node from, Node to, Bytes frames) {
        to.receive(from.address, packet(from.connection, 0, frames));
    }

    /** Returns a padded Initial packet with the number 9. */
    static byte[] initial(PacketKeys keys, Bytes to, Bytes from, Bytes token, Bytes frames, int bytes) {
        ConnectionKeys installed = new ConnectionKeys(AeadLimits.DEFAULT);
        installed.installWrite(Space.INITIAL, keys);
        WireWriter out = new WireWriter(bytes);
        PacketBuilder builder = new PacketBuilder(Space.INITIAL, out);
        builder.number(9, -1);
        builder.begin(to, from, token);
        out.bytes(frames);
        builder.end();
        builder.padTo(bytes);
        builder.protect(installed);
        return out.array();
    }

    static byte[] clientInitial(Bytes to, Bytes from, Bytes frames, int bytes) {
        return initial(PacketKeys.initial(to, true), to, from, Bytes.EMPTY, frames, bytes);
    }

    static PacketHeader header(byte[] datagram) {
        PacketHeader header = new PacketHeader();
        assertThat(header.parse(datagram.clone(), 0, datagram.length)).isTrue();
        return header;
    }

    static Bytes framesOfClientInitial(PacketHeader header) {
        PacketKeys keys = PacketKeys.initial(header.destinationId(), true);
        byte[] plaintext = new byte[1500];
        return Bytes.of(plaintext, 0, keys.decrypt(header, keys.unprotectHeader(header, -1), plaintext));
    }
}
