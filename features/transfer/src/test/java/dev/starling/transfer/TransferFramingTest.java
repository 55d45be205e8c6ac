package dev.starling.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.internal.host.flow.ByteBudget;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransferFramingTest {
    @ParameterizedTest
    @ValueSource(ints = {3, 16_384, TransferFraming.SLICE_BYTES, Integer.MAX_VALUE})
    void messagesOfAnyLengthComeWholeHoweverTheStreamCutsThem(int atOnce) {
        SplittableRandom random = new SplittableRandom(atOnce);
        TransferFraming wire = new TransferFraming(new Echo(atOnce), new ByteBudget(1 << 20).lease());
        List<byte[]> bodies = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            byte[] body = new byte[random.nextInt(3) * TransferFraming.SLICE_BYTES + random.nextInt(12)];
            random.nextBytes(body);
            bodies.add(body);
            wire.write(TransferFraming.LISTING, body);
        }

        for (byte[] body : bodies) {
            assertThat(Arrays.mismatch(wire.read(TransferFraming.LISTING).rest(), body))
                    .isEqualTo(-1);
        }
    }

    @Test
    void aSliceHasTheNumberOfItsPieceAndOneThatIsCutShortIsNotRead() {
        Echo pipe = new Echo(Integer.MAX_VALUE);
        TransferFraming wire = new TransferFraming(pipe, new ByteBudget(1 << 20).lease());
        byte[] message = new byte[TransferFraming.SLICE_AT + 3];
        Arrays.fill(message, (byte) 7);
        wire.writeSlice(258, message, 2);
        wire.writeSlice(258, message, 3);
        pipe.abort();

        assertThat(wire.read(TransferFraming.PIECE).rest()).containsExactly(0, 0, 1, 2, 7, 7);
        assertThatThrownBy(wire::read).hasMessageContaining("in the middle of a message");
    }

    @Test
    void a_listing_carries_a_time_before_1970() {
        Listing listing = Listing.file("old", 5, 0644, -86_400_000);

        assertThat(Listing.decode(ByteBuffer.wrap(listing.encode()))).isEqualTo(listing);
    }

    @Test
    void the_large_messages_of_all_transfers_share_one_limit() {
        ByteBudget budget = new ByteBudget(1 << 20);
        try (ByteBudget.Lease first = budget.lease()) {
            echoListing(first);
            assertThatThrownBy(() -> echoListing(budget.lease())).hasMessageContainingAll("600000 bytes", "-Xmx");
        }
        echoListing(budget.lease());
    }

    private static void echoListing(ByteBudget.Lease memory) {
        TransferFraming wire = new TransferFraming(new Echo(Integer.MAX_VALUE), memory);
        wire.write(TransferFraming.LISTING, new byte[600_000]);
        assertThat(wire.read().body().remaining()).isEqualTo(600_000);
    }
}
