package dev.starling.dht;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.identity.Identity;
import dev.starling.internal.host.spi.MemoryProtocolStore;
import dev.starling.internal.libp2p.kad.Left;
import dev.starling.internal.libp2p.kad.wire.KadCodec;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.internal.libp2p.kad.wire.KadRecord;
import dev.starling.peer.ProtocolStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What others have left with a member outlives it, however long it is. */
final class StoredRecordCodecTest {
    private static Left value(int bytes) {
        byte[] content = new byte[bytes];
        new Random(bytes).nextBytes(content);
        Bytes key = Bytes.utf8("/chat/" + bytes);
        return new Left(
                new KadMessage(
                        KadMessage.Type.PUT_VALUE,
                        key,
                        Optional.of(new KadRecord(key, Bytes.wrap(content), "")),
                        List.of(),
                        List.of()),
                Identity.generate(new Random(1)).peerId(),
                Optional.of(IpAddress.parse("11.0.0.1")),
                1_800_000_000_000L);
    }

    private static List<Bytes> shelved(Left... all) {
        ProtocolStore shelf = new MemoryProtocolStore();
        for (Left left : all) {
            StoredRecordCodec.write(left).forEach(shelf::add);
        }
        return shelf.records();
    }

    @Test
    void the_longest_value_comes_back_as_does_the_shortest() {
        Left shortest = value(1);
        Left longest = value(KadCodec.VALUE_BYTES_MAX);
        Left between = value(5000);
        assertThat(StoredRecordCodec.read(shelved(shortest, longest, between)))
                .containsExactly(shortest, longest, between);
    }

    @Test
    void of_one_that_was_pushed_out_in_part_nothing_is_left() {
        List<Bytes> records = new ArrayList<>(shelved(value(KadCodec.VALUE_BYTES_MAX), value(1)));
        records.removeFirst();
        assertThat(StoredRecordCodec.read(records)).containsExactly(value(1));
    }

    @Test
    void what_a_disk_has_spoiled_costs_nothing_else() {
        List<Bytes> records = new ArrayList<>(shelved(value(KadCodec.VALUE_BYTES_MAX), value(1)));
        Collections.swap(records, 0, 1);
        records.add(Bytes.fromHex("ffff"));
        assertThat(StoredRecordCodec.read(records)).containsExactly(value(1));
    }
}
