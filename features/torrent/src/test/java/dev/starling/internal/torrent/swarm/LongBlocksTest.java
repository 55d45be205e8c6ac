package dev.starling.internal.torrent.swarm;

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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Blocks of 256 KiB, beside peers that give 16 KiB. */
class LongBlocksTest {
    private static final int PIECE = 512 << 10;
    private static final int PIECES = 60;
    private static final int LAST = 100_001;
    private static final int STARLING = 1;
    private static final int OTHER = 2;

    private record Asked(int peer, Block block) {}

    private final List<Asked> open = new ArrayList<>();
    private final List<Asked> all = new ArrayList<>();
    private final List<Integer> whole = new ArrayList<>();
    private final BitSet written = new BitSet();
    private SplittableRandom random = new SplittableRandom(1);
    private Metainfo torrent = film(PIECE);
    private TorrentMachine machine = new TorrentMachine(TorrentConfig.DEFAULT, torrent.infoHash(), id(0));
    private boolean complete;

    private static Metainfo film(int pieceBytes) {
        int bytes = (PIECES - 1) * PIECE + LAST;
        return Metainfo.ofInfo(
                Bytes.wrap(Bencode.table(Map.of(
                        "name", Bencode.text("film"),
                        "piece length", Bencode.number(pieceBytes),
                        "length", Bencode.number(bytes),
                        "pieces", Bencode.bytes(new byte[20 * Math.ceilDiv(bytes, pieceBytes)])))),
                List.of());
    }

    private static Bytes id(int peer) {
        return Bytes.utf8(String.valueOf(peer).repeat(20));
    }

    private void give(TorrentInput input) {
        machine.handle(input, new TestEnv<TorrentOutput>(0, this::perform, random));
    }

    private void say(int peer, WireMessage message) {
        give(new TorrentInput.Received(peer, message));
    }

    private void perform(TorrentOutput output) {
        if (output instanceof TorrentOutput.Send(int peer, WireMessage.Request(Block block))) {
            open.add(new Asked(peer, block));
            all.add(open.getLast());
        } else if (output instanceof TorrentOutput.Write(WireMessage.Data data)) {
            int at = data.piece() * torrent.pieceBytes() + data.begin();
            assertThat(written.get(at, at + data.length()).isEmpty()).as("new").isTrue();
            assertThat(data.bytes()[data.offset()]).isEqualTo((byte) (data.begin() / PiecePicker.BLOCK_BYTES));
            written.set(at, at + data.length());
        } else if (output instanceof TorrentOutput.Check(int piece)) {
            assertThat(written.get(piece * torrent.pieceBytes(), (piece + 1) * torrent.pieceBytes())
                            .cardinality())
                    .isEqualTo(torrent.bytesOf(piece));
            whole.add(piece);
        }
        complete |= output instanceof TorrentOutput.Notify(TorrentEvent.Complete unused);
    }

    private void seed(int peer) {
        give(new TorrentInput.Linked(
                peer,
                Endpoint.parse("203.0.113." + peer + ":7000"),
                true,
                new WireHandshake(torrent.infoHash(), id(peer), false, true, false)));
        say(
                peer,
                new WireMessage.Extended(
                        0, peer == STARLING ? PeerExtensions.handshake(0, 0, false) : Bytes.utf8("d4:reqqi500ee")));
        say(peer, new WireMessage.AllOrNone(true));
        say(peer, new WireMessage.Choke(false));
    }

    /** Each 16 KiB begin with their number in the piece. */
    private void answer(Asked asked) {
        Block block = asked.block();
        byte[] bytes = new byte[1 + block.length()];
        for (int at = 0; at < block.length(); at += PiecePicker.BLOCK_BYTES) {
            bytes[1 + at] = (byte) ((block.begin() + at) / PiecePicker.BLOCK_BYTES);
        }
        int before = all.size();
        say(asked.peer(), new WireMessage.Data(block.piece(), block.begin(), bytes, 1));
        assertThat(all.subList(before, all.size())).noneMatch(one -> one.block().overlaps(block));
    }

    /** Answers come in any order, also those that were cancelled or given up; one piece is wrong. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void each_byte_is_written_once_and_only_who_gives_long_blocks_is_asked_for_them(int seed) {
        random = new SplittableRandom(seed);
        give(new TorrentInput.Opened(torrent, new BitSet()));
        seed(STARLING);
        int untilWrong = random.nextInt(PIECES - 5, PIECES);
        for (int step = 0; !complete; step++) {
            if (step == 172) {
                seed(OTHER);
            }
            if (step == 192 && seed % 2 == 0) {
                say(STARLING, new WireMessage.Choke(true));
                say(STARLING, new WireMessage.Choke(false));
            }
            assertThat(open).as("something is asked for").isNotEmpty();
            answer(open.remove(random.nextBoolean() ? open.size() - 1 : random.nextInt(open.size())));
            for (int piece : whole) {
                boolean right = untilWrong-- != 0;
                if (!right) {
                    written.clear(piece * PIECE, (piece + 1) * PIECE);
                }
                give(new TorrentInput.Checked(piece, right));
            }
            whole.clear();
        }

        assertThat((long) written.cardinality()).isEqualTo(torrent.bytes());
        assertThat(all.subList(0, 100)).allMatch(one -> one.block().length() <= 16 << 10);
        assertThat(all).anyMatch(one -> one.block().length() == 256 << 10);
        assertThat(all)
                .filteredOn(one -> one.peer() == OTHER)
                .isNotEmpty()
                .allMatch(one -> one.block().length() <= 16 << 10);
    }

    @ParameterizedTest
    @ValueSource(ints = {16 << 10, 64 << 10})
    void short_pieces_do_not_lessen_what_is_under_way(int pieceBytes) {
        torrent = film(pieceBytes);
        machine = new TorrentMachine(TorrentConfig.DEFAULT, torrent.infoHash(), id(0));
        give(new TorrentInput.Opened(torrent, new BitSet()));
        seed(STARLING);
        for (int step = 0; step < 400; step++) {
            answer(open.removeFirst());
        }
        assertThat(open.stream().mapToInt(one -> one.block().length()).sum()).isGreaterThan(4 << 20);
    }
}
