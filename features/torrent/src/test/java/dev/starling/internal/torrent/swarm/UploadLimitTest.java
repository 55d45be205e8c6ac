package dev.starling.internal.torrent.swarm;

import static dev.starling.internal.core.util.Nanos.SECOND;
import static dev.starling.internal.torrent.wire.WireCodec.BLOCK_BYTES;
import static dev.starling.internal.torrent.wire.WireCodec.LONG_BLOCK_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.TorrentConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.torrent.metainfo.Bencode;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.torrent.wire.WireHandshake;
import dev.starling.internal.torrent.wire.WireMessage;
import dev.starling.internal.torrent.wire.WireMessage.Block;
import dev.starling.testing.TestEnv;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A seeder with an upload limit, whose peers request more than the limit allows. */
class UploadLimitTest {
    private static final int PIECES = 40;
    private static final Metainfo TORRENT = Metainfo.ofInfo(
            Bytes.wrap(Bencode.table(Map.of(
                    "name", Bencode.text("film"),
                    "piece length", Bencode.number(LONG_BLOCK_BYTES),
                    "length", Bencode.number((long) PIECES * LONG_BLOCK_BYTES),
                    "pieces", Bencode.bytes(new byte[20 * PIECES])))),
            List.of());

    private record Upload(int peer, int bytes) {}

    /** Drives the seeder's machine, and records its uploads. */
    private static final class Seeder {
        private final SplittableRandom random = new SplittableRandom(1);
        private final List<Upload> uploads = new ArrayList<>();
        private final TorrentMachine machine;
        private long nowNs;

        Seeder(long bytesPerSecond) {
            machine = new TorrentMachine(
                    TorrentConfig.DEFAULT.uploadPerSecond(bytesPerSecond), TORRENT.infoHash(), id(0));
            BitSet all = new BitSet();
            all.set(0, PIECES);
            handle(new TorrentInput.Opened(TORRENT, all));
        }

        private static Bytes id(int peer) {
            return Bytes.utf8(String.valueOf(peer).repeat(20));
        }

        private void handle(TorrentInput input) {
            List<TorrentOutput> outputs = new ArrayList<>();
            machine.handle(input, new TestEnv<TorrentOutput>(nowNs, outputs::add, random));
            for (TorrentOutput output : outputs) {
                if (output instanceof TorrentOutput.Serve(int peer, Block block)) {
                    uploads.add(new Upload(peer, block.length()));
                    handle(new TorrentInput.Served(peer, block.length()));
                }
            }
        }

        void receive(int peer, WireMessage message) {
            handle(new TorrentInput.Received(peer, message));
        }

        void connect(int peer) {
            handle(new TorrentInput.Linked(
                    peer,
                    Endpoint.parse("203.0.113." + peer + ":7000"),
                    false,
                    new WireHandshake(TORRENT.infoHash(), id(peer), true, true, false)));
            receive(peer, new WireMessage.AllOrNone(false));
            receive(peer, new WireMessage.Interest(true));
        }

        void request(int peer, int blocks, int blockBytes) {
            for (int i = 0; i < blocks; i++) {
                receive(peer, new WireMessage.Request(new Block(i % PIECES, 0, blockBytes)));
            }
        }

        void runFor(int seconds) {
            long endNs = nowNs + seconds * SECOND;
            while (machine.deadlineNs() <= endNs) {
                nowNs = Math.max(nowNs, machine.deadlineNs());
                handle(new TorrentInput.Tick());
            }
            nowNs = endNs;
        }

        long uploadedBytes() {
            return uploads.stream().mapToLong(Upload::bytes).sum();
        }
    }

    @ParameterizedTest
    @CsvSource({"1024, 16384", "1024, 1000", "20000, 16384", "10000, 262144", "100000, 100001", "100000, 262144"})
    void the_upload_follows_the_limit_and_is_ahead_by_at_most_a_second_or_a_standard_block(long rate, int blockBytes) {
        Seeder seeder = new Seeder(rate);
        long burst = Math.max(rate, BLOCK_BYTES);
        seeder.connect(1);
        seeder.request(1, 400, blockBytes);

        for (int second = 0; second <= 60; second++) {
            long allowed = burst + second * rate;
            assertThat(seeder.uploadedBytes()).as("after %d s", second).isBetween(allowed - blockBytes - 1, allowed);
            seeder.runFor(1);
        }
    }

    @Test
    void long_blocks_and_standard_blocks_are_served_in_turns() {
        Seeder seeder = new Seeder(50_000);
        seeder.connect(1);
        seeder.connect(2);
        seeder.request(1, 4, LONG_BLOCK_BYTES);
        seeder.request(2, 4, BLOCK_BYTES);

        seeder.runFor(30);

        assertThat(seeder.uploads).extracting(Upload::peer).containsExactly(1, 2, 1, 2, 1, 2, 1, 2);
    }

    @Test
    void the_wait_for_a_cancelled_long_block_pays_for_only_one_other_block() {
        Seeder seeder = new Seeder(4096);
        seeder.connect(1);
        seeder.request(1, 1, LONG_BLOCK_BYTES);
        seeder.request(1, 20, BLOCK_BYTES);
        seeder.runFor(40);
        seeder.receive(1, new WireMessage.Cancel(new Block(0, 0, LONG_BLOCK_BYTES)));

        seeder.runFor(4);

        assertThat(seeder.uploadedBytes()).isEqualTo(2L * BLOCK_BYTES);
    }

    @Test
    void the_highest_limit_delays_nothing() {
        Seeder seeder = new Seeder(Long.MAX_VALUE);
        seeder.connect(1);

        seeder.request(1, 400, LONG_BLOCK_BYTES);

        assertThat(seeder.uploads).hasSize(400);
    }
}
