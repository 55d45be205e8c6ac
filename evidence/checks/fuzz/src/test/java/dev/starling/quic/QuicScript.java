package dev.starling.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.fuzz.Script;
import dev.starling.fuzz.ScriptEnv;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.HostCertificates;
import dev.starling.internal.core.crypto.ProofVerifier;
import dev.starling.internal.core.crypto.packet.PayloadCipher;
import dev.starling.internal.host.CachingProofVerifier;
import dev.starling.internal.libp2p.security.handshake.HandshakeSetup;
import dev.starling.internal.quic.HandshakeLimits;
import dev.starling.internal.quic.MemoryBudget;
import dev.starling.internal.quic.QuicConfig;
import dev.starling.internal.quic.QuicConnection;
import dev.starling.internal.quic.QuicCounter;
import dev.starling.internal.quic.QuicEndpoint;
import dev.starling.internal.quic.crypto.PacketKeys;
import dev.starling.internal.quic.stream.QuicStream;
import dev.starling.internal.quic.stream.StreamLimits;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.WireWriter;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Interferes with a client and a server. Neither may throw, spin or amplify, and both must release everything in the end. */
public final class QuicScript extends ScriptEnv<Void> {
    private static final int STEPS_MAX = 32;
    private static final Endpoint ELSEWHERE = Endpoint.parse("203.0.113.9:9");
    private static final HostCertificates CERTIFICATES =
            HostCertificates.make(Identity.generate(new SplittableRandom(1)), new SplittableRandom(2), 0);
    private static final ProofVerifier VERIFIER = new CachingProofVerifier();

    private record Datagram(Side from, byte[] bytes) {}

    private final ArrayDeque<Datagram> inFlight = new ArrayDeque<>();
    private final Side client;
    private final Side server;
    private long allowedElsewhere;

    private QuicScript(boolean retry) {
        super(1);
        QuicConfig config = new QuicConfig()
                .keepAlive(false)
                .streams(new StreamLimits(4, 20_000, 30_000, 5000))
                .handshakes(new HandshakeLimits(retry ? 0 : 4, 4, 8, 8, 10 * SECOND));
        client = new Side("192.0.2.1:1", config);
        server = new Side("192.0.2.2:2", config);
        server.endpoint.listen(setup(false));
        client.connection = client.endpoint.connect(server.address, setup(true), this);
        poll();
    }

    private static HandshakeSetup setup(boolean client) {
        return new HandshakeSetup(CERTIFICATES, VERIFIER, client, Optional.empty(), List.of());
    }

    /** Lets a damaged copy or an invented datagram precede each datagram of a handshake. */
    public static void packets(byte[] input) {
        Script script = new Script(input);
        QuicScript world = new QuicScript(script.flag());
        for (int step = 0; step < STEPS_MAX && !world.inFlight.isEmpty(); step++) {
            Datagram next = world.inFlight.remove();
            byte[] copy = next.bytes.clone();
            int action = script.number() % 6;
            switch (action) {
                case 1 -> copy[script.u16() % copy.length] ^= (byte) script.number();
                case 2 -> copy = Arrays.copyOf(copy, script.u16() % 1600);
                case 4 -> world.damageInsideInitial(next.from, copy, script);
                case 5 -> copy = script.text().toArray();
                default -> {}
            }
            world.deliver(new Datagram(next.from, copy), action == 3);
            world.deliver(next, false);
        }
        world.finish();
    }

    private void damageInsideInitial(Side from, byte[] datagram, Script script) {
        PacketHeader header = new PacketHeader();
        PacketKeys keys = PacketKeys.initial(client.connection.ids.initialId(), from == client);
        if (!header.parse(datagram, 0, datagram.length) || header.type != PacketHeader.Type.INITIAL) {
            return;
        }
        byte[] frames = new byte[datagram.length];
        long number = keys.unprotectHeader(header, -1);
        int length = keys.decrypt(header, number, frames);
        if (length > 0) {
            int end = header.end - PayloadCipher.TAG_BYTES;
            frames[script.u16() % length] ^= (byte) script.number();
            System.arraycopy(frames, 0, datagram, end - length, length);
            keys.protect(number, datagram, 0, header.body, end);
        }
    }

    /** Sends authentic packets. The first byte of a step selects the sender, its address, the loss of the responses, and a pause. */
    public static void frames(byte[] input) {
        Script script = new Script(input);
        QuicScript world = new QuicScript(false);
        world.exchange();
        world.client.connection.openStream(1).out.write(ByteBuffer.allocate(5000));
        world.poll();
        for (int step = 0; step < STEPS_MAX && script.more(); step++) {
            int choice = script.number();
            Side from = (choice & 1) == 0 ? world.client : world.server;
            if (from.connection.closure() != null) {
                break;
            }
            world.deliver(
                    new Datagram(from, protect(from.connection, script.bytes(script.number()))), (choice & 2) != 0);
            if ((choice & 4) != 0) {
                world.inFlight.clear();
            }
            world.nowNs += SECOND / 1000 << (choice >> 4);
            world.exchange();
        }
        world.finish();
    }

    private static byte[] protect(QuicConnection sender, Bytes frames) {
        long number = sender.recovery.takeNumber(Space.APPLICATION);
        Bytes id = sender.paths.active.remoteId.bytes;
        WireWriter out = new WireWriter(5 + id.length() + frames.length() + PayloadCipher.TAG_BYTES);
        out.u8(0x43).bytes(id).number(4, number).bytes(frames);
        sender.keys.protect(Space.APPLICATION, number, out.array(), 0, 1 + id.length(), out.position());
        return out.array();
    }

    private void deliver(Datagram datagram, boolean spoofed) {
        allowedElsewhere += spoofed ? 3L * datagram.bytes.length : 0;
        Side to = datagram.from == client ? server : client;
        to.endpoint.receive(
                spoofed ? ELSEWHERE : datagram.from.address, datagram.bytes, 0, datagram.bytes.length, this);
        poll();
    }

    private void poll() {
        for (Side side : List.of(client, server)) {
            for (int turns = 0; side.endpoint.deadlineNs() <= nowNs; turns++) {
                assertThat(turns).isLessThan(100);
                side.endpoint.poll(this);
            }
        }
    }

    private void exchange() {
        poll();
        for (int datagrams = 0; !inFlight.isEmpty(); datagrams++) {
            assertThat(datagrams).isLessThan(5000);
            deliver(inFlight.remove(), false);
        }
    }

    private void finish() {
        for (int round = 0; round < 2; round++) {
            nowNs += 3600 * SECOND;
            poll();
        }
        for (Side side : List.of(client, server)) {
            assertThat(side.endpoint.connections()).isEmpty();
            assertThat(side.endpoint.routes.size()).isZero();
            assertThat(side.endpoint.budget.sendPool.usedBytes()).isZero();
            assertThat(side.endpoint.budget.receivePool.usedBytes()).isZero();
        }
    }

    @Override
    public long epochMs() {
        return 0;
    }

    @Override
    public void out(Void none) {}

    private final class Side implements QuicEndpoint.Driver {
        final Endpoint address;
        final QuicEndpoint endpoint;
        QuicConnection connection;

        Side(String address, QuicConfig config) {
            this.address = Endpoint.parse(address);
            endpoint = new QuicEndpoint(config, new MemoryBudget(128 << 20), Bytes.utf8(address), this, random());
        }

        @Override
        public void send(Endpoint to, byte[] batch, int length, int segmentBytes) {
            if (to.equals(ELSEWHERE)) {
                allowedElsewhere -= length;
                assertThat(allowedElsewhere).isNotNegative();
                return;
            }
            for (int at = 0; at < length; at += segmentBytes) {
                inFlight.add(new Datagram(this, Arrays.copyOfRange(batch, at, Math.min(length, at + segmentBytes))));
            }
        }

        /** Reads every stream, which the server echoes as far as its buffer allows. */
        @Override
        public void changed(QuicConnection changed) {
            connection = changed;
            for (QuicStream stream = changed.pollStream(); stream != null; stream = changed.pollStream()) {
                for (ByteBuffer data = stream.in.read(); data != null; data = stream.in.read()) {
                    if (this == server && data.remaining() <= stream.out.writableBytes()) {
                        stream.out.write(data);
                    }
                }
                if (stream.in.isFinished() || stream.in.resetCode() != QuicStream.NO_CODE) {
                    stream.out.finish();
                    stream.close(0);
                }
            }
        }

        @Override
        public void count(QuicCounter counter) {}
    }
}
