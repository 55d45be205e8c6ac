package dev.starling.internal.torrent.metainfo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.TorrentConfig;
import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.Endpoint;
import dev.starling.internal.torrent.dht.DhtMachine;
import dev.starling.internal.torrent.swarm.TorrentInput;
import dev.starling.internal.torrent.swarm.TorrentMachine;
import dev.starling.internal.torrent.tracker.HttpTracker;
import dev.starling.internal.torrent.utp.UtpMachine;
import dev.starling.internal.torrent.wire.WireCodec;
import dev.starling.internal.torrent.wire.WireHandshake;
import dev.starling.internal.torrent.wire.WireMessage;
import dev.starling.internal.torrent.wire.WireReader;
import dev.starling.testing.TestEnv;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Right input with a few bytes changed by chance: decoders read or refuse it, and machines never throw. */
class DamagedInputTest {
    private static final int ROUNDS = 2_000;
    private static final String HASH = "h".repeat(20);
    private static final Endpoint FROM = Endpoint.parse("203.0.113.1:7000");
    private static final String FIRST = "d4:infod5:filesld6:lengthi20000e4:pathl1:a1:beee4:name1:n"
            + "12:piece lengthi16384e6:pieces40:" + HASH + HASH + "ee";
    private static final String SECOND = "d4:infod9:file treed1:ad0:d6:lengthi10000e11:pieces root32:" + "r".repeat(32)
            + "eee12:meta versioni2e4:name1:n12:piece lengthi16384eee";

    private final SplittableRandom random = new SplittableRandom(7);
    private final List<Object> out = new ArrayList<>();
    private long nowNs;

    private TestEnv<Object> env() {
        nowNs += 100_000_000;
        return new TestEnv<>(nowNs, out::add, random);
    }

    private byte[] damaged(byte[] right) {
        byte[] bytes = right.clone();
        for (int left = random.nextInt(4); left > 0; left--) {
            bytes[random.nextInt(bytes.length)] =
                    (byte) (random.nextBoolean() ? random.nextInt() : '0' + random.nextInt(10));
        }
        return random.nextInt(8) == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes;
    }

    private int refusals(byte[] right, Consumer<byte[]> reads) {
        int refused = 0;
        for (int i = 0; i < ROUNDS; i++) {
            try {
                reads.accept(damaged(right));
            } catch (IllegalArgumentException e) {
                refused++;
            }
        }
        return refused;
    }

    private void readOrRefused(String right, Consumer<byte[]> reads) {
        assertThat(refusals(Bytes.utf8(right).toArray(), reads)).isStrictlyBetween(0, ROUNDS);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    @Test
    void torrents_links_and_the_words_of_trackers_are_read_or_refused() {
        readOrRefused(FIRST, Metainfo::read);
        readOrRefused(SECOND, Metainfo::read);
        readOrRefused("magnet:?xt=urn:btih:" + "A".repeat(32) + "&dn=a%20b&x.pe=" + FROM, b -> Magnet.parse(text(b)));
        readOrRefused("d8:intervali900e5:peersld2:ip9:192.0.2.14:porti7000eeee", HttpTracker::parseResponse);
        readOrRefused(
                "info_hash=" + "%68".repeat(20) + "&peer_id=" + HASH + "&port=7",
                b -> HttpTracker.parseRequest(text(b)));
    }

    @Test
    void a_swarm_outlives_damaged_messages() {
        List<WireMessage> messages = new ArrayList<>();
        for (WireMessage right : List.<WireMessage>of(
                new WireMessage.Have(1),
                new WireMessage.Pieces(Bytes.fromHex("c0")),
                new WireMessage.Choke(false),
                new WireMessage.Interest(true),
                new WireMessage.Request(new WireMessage.Block(0, 0, 16_384)),
                new WireMessage.Reject(new WireMessage.Block(1, 0, 3_616)),
                new WireMessage.Data(1, 0, new byte[4], 0),
                new WireMessage.Extended(0, Bytes.utf8("d1:md11:ut_metadatai3ee13:metadata_sizei4e1:pi7000ee")),
                new WireMessage.Extended(1, Bytes.utf8("d8:msg_typei1e5:piecei0eeabcd")),
                new WireMessage.Extended(2, Bytes.utf8("d5:added6:abcdefe")))) {
            assertThat(refusals(WireCodec.encode(right), b -> new WireReader().feed(ByteBuffer.wrap(b), messages::add)))
                    .isLessThan(ROUNDS);
        }
        Metainfo torrent = Metainfo.read(Bytes.utf8(FIRST).toArray());
        WireHandshake theirs = new WireHandshake(torrent.infoHash(), Bytes.utf8(HASH), true, true, true);
        for (int round = 0; round < ROUNDS / 4; round++) {
            TorrentMachine machine = new TorrentMachine(TorrentConfig.DEFAULT, torrent.infoHash(), torrent.infoHash());
            machine.handle(new TorrentInput.Linked(1, FROM, false, theirs), env());
            for (int i = 0; i < 20; i++) {
                if (i == round % 20) {
                    machine.handle(new TorrentInput.Opened(torrent, BitSet.valueOf(new long[] {1})), env());
                }
                machine.handle(new TorrentInput.Received(1, messages.get(random.nextInt(messages.size()))), env());
                machine.handle(new TorrentInput.Tick(), env());
            }
        }
    }

    @Test
    void the_table_and_the_streams_outlive_damaged_datagrams() {
        DhtMachine table = new DhtMachine(Bytes.wrap(new byte[20]), Bytes.wrap(new byte[32]), false);
        for (String method : List.of("4:ping", "9:find_node", "9:get_peers", "13:announce_peer")) {
            Bytes right = Bytes.utf8("d1:ad2:id20:" + HASH + "9:info_hash20:" + HASH + "4:porti7000e6:target20:" + HASH
                    + "5:token1:xe1:q" + method + "1:t2:aa1:y1:qe");
            assertThat(refusals(right.toArray(), b -> table.handle(new DatagramInput.Received<>(0, FROM, b), env())))
                    .isZero();
        }
        UtpMachine streams = new UtpMachine();
        for (String head : List.of("41000001", "01010002", "21010002", "31000002")) {
            Bytes right = Bytes.fromHex(head + "00".repeat(16) + "0004ffffffff61");
            assertThat(refusals(right.toArray(), b -> streams.handle(new DatagramInput.Received<>(0, FROM, b), env())))
                    .isZero();
        }
        assertThat(out).isNotEmpty();
    }
}
