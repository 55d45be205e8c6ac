package dev.starling.net.quic;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.testing.Eventually;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjIntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a peer can do after its handshake with frames, resets and notices of ends (docs/reference/attacks.md, row 12): lose its own connection. */
@Timeout(60)
@Tag("system")
class QuicFloodsTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final String SINK = "/sink";
    private static final int ABANDONED = 20;

    private final QuicPeers peers = new QuicPeers();
    private final CompletableFuture<ConnectionEvent.Closed> closed = new CompletableFuture<>();
    /** A stream has begun; then how many bytes it had, or why it has failed. */
    private final BlockingQueue<Object> sunk = new LinkedBlockingQueue<>();

    private final Peer server = peers.peer(
            QuicOptions.DEFAULT.abandoned(ABANDONED),
            options -> options.listen("/ip4/127.0.0.1/udp/0/quic-v1").onConnection(event -> {
                if (event instanceof ConnectionEvent.Closed over) {
                    closed.complete(over);
                }
            }));
    private RawPeer raw;
    private QuicChannel connection;
    private QuicStreamChannel first;
    private PacketKeys ours;
    private PacketKeys theirs;
    private byte[] connectionId;
    /** Beyond all that the library has used. */
    private int number = 1000;

    @BeforeEach
    void connect() throws Exception {
        server.handle(SINK, stream -> {
            sunk.add(SINK);
            try {
                sunk.add(stream.readAll(1000).length);
            } catch (PeerException e) {
                sunk.add(e.code());
            }
        });
        raw = new RawPeer();
        connection = raw.dial(QuicPeers.port(server));
        first = sink();
    }

    @AfterEach
    void others_are_served_as_before() {
        try (peers) {
            raw.close();
            Peer other = peers.peer(QuicOptions.DEFAULT, options -> {});
            assertThat(other.connect(server.addresses(), SOON).ping(SOON)).isPositive();
        }
        assertThat(peers.failures).isEmpty();
    }

    private QuicStreamChannel sink() throws Exception {
        QuicStreamChannel stream = RawPeer.open(connection, QuicStreamType.BIDIRECTIONAL);
        RawPeer.write(stream, RawPeer.beginning(SINK));
        assertThat(sunk.take()).isEqualTo(SINK);
        return stream;
    }

    /** Sooner than a connection ends on which nothing is said. */
    private String whyClosed() throws Exception {
        return closed.get(SOON.toSeconds(), TimeUnit.SECONDS).reason();
    }

    // ---- frames

    private void takeOver() throws GeneralSecurityException {
        String suite = connection.sslEngine().getSession().getCipherSuite();
        byte[] last = raw.silence();
        int at = last[0] < 0 ? 6 : 1;
        connectionId = Arrays.copyOfRange(last, at, at + PacketDemultiplexer.ID_BYTES);
        ours = new PacketKeys(raw.secrets.get("CLIENT_TRAFFIC_SECRET_0"), suite);
        theirs = new PacketKeys(raw.secrets.get("SERVER_TRAFFIC_SECRET_0"), suite);
    }

    /** @param frame writes the one of a number, from 1 on; 40 bytes at most */
    private void flood(int packets, ObjIntConsumer<ByteBuffer> frame) throws GeneralSecurityException {
        int count = 0;
        for (int i = 0; i < packets; i++) {
            ByteBuffer frames = ByteBuffer.allocate(1100);
            while (frames.remaining() >= 40) {
                frame.accept(frames, ++count);
            }
            raw.send(ours.seal(connectionId, number++, frames.array()));
        }
    }

    /** RFC 9000 §16, in four bytes. */
    private static int varint(int value) {
        return 0x8000_0000 | value;
    }

    @Test
    void of_many_path_challenges_few_are_kept_and_answered() throws Exception {
        takeOver();
        flood(
                1,
                (out, i) ->
                        out.put((byte) 0x1a).put("many".getBytes(ISO_8859_1)).putInt(i));
        int answers = 0;
        String frames = "";
        // One that comes while others wait is dropped, so it is repeated.
        while (!frames.contains("the last")) {
            if (answers > 0) {
                raw.send(ours.seal(connectionId, number++, "\u001athe last".getBytes(ISO_8859_1)));
            }
            frames = new String(theirs.open(raw.came.take()), ISO_8859_1);
            answers += frames.split("\u001bmany", -1).length - 1;
        }
        assertThat(answers).as("of more than a hundred").isBetween(1, 3);
    }

    @Test
    void new_connection_ids_that_retire_each_other_end_the_connection() throws Exception {
        takeOver();
        flood(
                200,
                (out, i) -> out.put((byte) 0x18)
                        .putInt(varint(i))
                        .putInt(varint(i))
                        .put((byte) 8)
                        .putLong(i)
                        .putLong(i)
                        .putLong(i));
        assertThat(whyClosed()).contains("ID_LIMIT");
    }

    @Test
    void crypto_frames_behind_a_gap_end_the_connection() throws Exception {
        takeOver();
        flood(
                4,
                (out, i) -> out.put((byte) 0x06)
                        .putInt(varint(i * 1024))
                        .put((byte) 16)
                        .putLong(i)
                        .putLong(i));
        assertThat(whyClosed()).contains("CRYPTO_BUFFER_EXCEEDED");
    }

    @Test
    void resets_of_streams_beyond_the_limit_end_the_connection() throws Exception {
        takeOver();
        flood(
                1,
                (out, i) -> out.put((byte) 0x04)
                        .putInt(varint(4 * (1000 + i)))
                        .put((byte) 0)
                        .put((byte) 0));
        assertThat(whyClosed()).contains("STREAM_LIMIT");
    }

    @Test
    void one_stream_that_stays_open_does_not_allow_resets_without_end() throws Exception {
        for (int i = 0; i < 2 * ABANDONED; i++) {
            sink().shutdown(0);
            assertThat(sunk.take()).isEqualTo(PeerException.Code.RESET);
        }
        assertThat(closed).isNotDone();
        sink().shutdown(0);
        // The last reset also closes the connection, and the handler may notice either first.
        assertThat(sunk.take()).isIn(PeerException.Code.RESET, PeerException.Code.CLOSED);
        assertThat(whyClosed()).contains("more than 40 of its streams were given up");
    }

    // ---- notices of ends

    private static byte[] notices(long... streamsAndLengths) {
        ByteBuffer all = ByteBuffer.allocate(Long.BYTES * streamsAndLengths.length);
        all.asLongBuffer().put(streamsAndLengths);
        return all.array();
    }

    private QuicStreamChannel noticing() throws Exception {
        return RawPeer.open(connection, QuicStreamType.UNIDIRECTIONAL);
    }

    private static int length(int bytes) {
        return RawPeer.beginning(SINK).length + bytes;
    }

    @Test
    void nonsense_in_notices_ends_no_stream_and_a_true_one_behind_it_counts() throws Exception {
        QuicStreamChannel noticing = noticing();
        for (long stream : new long[] {-1, Long.MIN_VALUE, Long.MAX_VALUE, 2, 3, 1L << 40}) {
            long[] many = new long[2000];
            Arrays.setAll(many, i -> i % 2 == 0 ? stream + 4L * i : i);
            RawPeer.write(noticing, notices(many));
        }
        RawPeer.write(noticing, notices(first.streamId(), -5));
        RawPeer.write(first, new byte[7]);
        byte[] notice = notices(first.streamId(), length(7));
        RawPeer.write(noticing, Arrays.copyOf(notice, 5));
        RawPeer.write(noticing, Arrays.copyOfRange(notice, 5, notice.length));
        assertThat(sunk.take()).isEqualTo(7);
    }

    @Test
    void a_stream_that_is_longer_than_its_notice_is_reset_and_not_cut_short() throws Exception {
        QuicStreamChannel second = sink();
        RawPeer.write(noticing(), notices(first.streamId(), length(3), second.streamId(), length(0)));
        assertThat(sunk.take()).as("both notices were read").isEqualTo(0);
        RawPeer.write(first, new byte[7]);
        assertThat(sunk.take()).isEqualTo(PeerException.Code.RESET);
    }

    @Test
    void a_second_stream_of_notices_ends_the_connection() throws Exception {
        QuicStreamChannel noticing = noticing();
        RawPeer.write(noticing, notices(-1, 0));
        noticing.shutdownOutput().sync();
        Eventually.holds(() -> connection.peerAllowedStreams(QuicStreamType.UNIDIRECTIONAL) > 0);
        RawPeer.write(noticing(), notices(-1, 0));
        assertThat(whyClosed()).contains("a second unidirectional stream");
    }
}
