package dev.starling.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.webrtc.datachannel.Channel;
import dev.starling.internal.webrtc.datachannel.Session;
import dev.starling.internal.webrtc.dtls.DtlsMachine;
import dev.starling.internal.webrtc.dtls.Fingerprint;
import dev.starling.internal.webrtc.sctp.Delivery;
import dev.starling.internal.webrtc.sctp.SctpConfig;
import dev.starling.testing.TestEnv;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;

/**
 * Plays an authenticated remote peer that sends arbitrary chunks to a session, with valid encryption, checksums and
 * tags. The session's application echoes, opens and closes channels meanwhile.
 */
final class SctpScript implements Session.Wire, Session.Listener {
    private static final int STEPS_MAX = 200;
    private static final int DATA = 0;
    private static final int SACK = 3;
    private static final int RE_CONFIG = 130;
    private static final int FORWARD_TSN = 192;

    private final RandomGenerator random = new SplittableRandom(1);
    private final Session session =
            new Session(false, DtlsScript.CERTIFICATE, List.of(), SctpConfig.DEFAULT, this, this);
    private final Remote remote = new Remote();
    private final DtlsMachine remoteDtls = new DtlsMachine(true, DtlsScript.CERTIFICATE, List.of(), remote);
    private final ArrayDeque<byte[]> toSession = new ArrayDeque<>();
    private final ArrayDeque<byte[]> toRemote = new ArrayDeque<>();
    private final List<Channel> channels = new ArrayList<>();
    private long nowNs = 1;
    private int tag;
    private int sessionTsn;
    private boolean connected;
    private boolean ended;

    private final class Remote implements DtlsMachine.Listener {
        @Override
        public void transmit(byte[] datagram) {
            toSession.add(datagram);
        }

        @Override
        public void secured(Fingerprint fingerprint) {}

        @Override
        public void decrypted(byte[] packet) {
            if (packet[12] == 1) {
                tag = ByteBuffer.wrap(packet).getInt(16);
                sessionTsn = ByteBuffer.wrap(packet).getInt(28);
            }
        }

        @Override
        public void ended(String code, String reason) {}

        @Override
        public void count(String name) {
            throw new AssertionError("the session sent an invalid record: " + name);
        }
    }

    static void run(byte[] input) {
        SctpScript world = new SctpScript();
        world.connect();
        Script script = new Script(input);
        for (int step = 0; step < STEPS_MAX && script.more() && !world.ended; step++) {
            world.step(script);
            world.session.flush(world.env());
            assertThat(world.session.deadlineNs()).isGreaterThan(world.nowNs);
            world.exchange();
        }
    }

    private Env<Object> env() {
        return new TestEnv<>(nowNs, any -> {}, random);
    }

    private void connect() {
        remoteDtls.start(env());
        exchange();
        // An INIT ACK with the initial TSN 0, a cookie and partial reliability, and then a COOKIE ACK.
        chunk(2, 0, Bytes.fromHex("00000007" + "00002000" + "00100010" + "00000000" + "0007000801020304" + "c0000004"));
        chunk(11, 0, Bytes.EMPTY);
        exchange();
        assertThat(connected).isTrue();
    }

    private void exchange() {
        while (!toSession.isEmpty() || !toRemote.isEmpty()) {
            if (toSession.isEmpty()) {
                remoteDtls.receive(toRemote.remove(), env());
            } else {
                session.receive(toSession.remove(), env());
            }
        }
    }

    private static Bytes ints(int... values) {
        ByteBuffer out = ByteBuffer.allocate(4 * values.length);
        Arrays.stream(values).forEach(out::putInt);
        return Bytes.wrap(out.array());
    }

    private static int small(Script script) {
        return script.number() % 16;
    }

    /** Returns two small 16-bit numbers. */
    private static int pair(Script script) {
        return small(script) << 16 | small(script);
    }

    private void step(Script script) {
        switch (script.number() % 10) {
            case 0 -> {
                int flags = script.number();
                Bytes header = ints(script.number() % 32, pair(script), 50 + script.number() % 8);
                chunk(DATA, flags, Bytes.concat(header, script.bytes(script.number() % 32)));
            }
            case 1 ->
                chunk(SACK, 0, ints(sessionTsn - 1 + small(script), script.u16(), 2 << 16, pair(script), pair(script)));
            case 2 -> chunk(FORWARD_TSN, 0, ints(script.number() % 32, pair(script)));
            case 3 -> chunk(RE_CONFIG, 0, ints(13 << 16 | 20, small(script), 0, small(script) - 1, pair(script)));
            case 4 -> chunk(RE_CONFIG, 0, ints(16 << 16 | 12, sessionTsn + small(script), small(script)));
            case 5 -> chunk(script.number(), script.number(), script.bytes(script.number()));
            case 6 -> nowNs += script.number() * 20_000_000L;
            case 7 -> {
                Delivery delivery = new Delivery(script.flag(), script.number() % 3 - 1, Delivery.UNLIMITED);
                Optional.ofNullable(session.open("", "", delivery)).ifPresent(channels::add);
            }
            case 8 -> with(script, channel -> session.send(channel, new byte[40 * script.number()], false, nowNs));
            default ->
                with(script, channel -> {
                    if (script.flag()) {
                        session.discard(channel);
                    }
                    session.close(channel);
                });
        }
    }

    private void with(Script script, Consumer<Channel> action) {
        if (!channels.isEmpty()) {
            action.accept(script.of(channels));
        }
    }

    private void chunk(int type, int flags, Bytes value) {
        ByteBuffer packet = ByteBuffer.allocate(16 + value.length())
                .putInt(0x13881388)
                .putInt(type == 1 ? 0 : tag)
                .putInt(0)
                .put((byte) type)
                .put((byte) flags)
                .putChar((char) (4 + value.length()))
                .put(value.backingArray());
        CRC32C crc = new CRC32C();
        crc.update(packet.array());
        remoteDtls.send(
                packet.putInt(8, Integer.reverseBytes((int) crc.getValue())).array(), packet.capacity());
    }

    @Override
    public void transmit(byte[] datagram) {
        assertThat(ended).isFalse();
        assertThat(datagram.length)
                .isLessThanOrEqualTo(SctpConfig.DEFAULT.packetBytesMax() + DtlsMachine.OVERHEAD_BYTES);
        toRemote.add(datagram);
    }

    @Override
    public void count(String name) {}

    @Override
    public void connected(Fingerprint fingerprint) {
        assertThat(connected).isFalse();
        connected = true;
    }

    @Override
    public void opened(Channel channel) {
        channels.add(channel);
    }

    @Override
    public void received(Channel channel, byte[] message, boolean text) {
        assertThat(channels).contains(channel);
        session.send(channel, message, text, nowNs);
    }

    @Override
    public void dequeued(Channel channel, int bytes) {
        assertThat(channels).contains(channel);
    }

    @Override
    public void closed(Channel channel) {
        assertThat(channels.remove(channel)).isTrue();
    }

    @Override
    public void ended(String code, String reason) {
        assertThat(ended).isFalse();
        ended = true;
    }
}
