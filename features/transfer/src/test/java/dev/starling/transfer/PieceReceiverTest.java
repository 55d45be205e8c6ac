package dev.starling.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.sim.SimulatedWorld;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A file of a mebibyte and ten bytes, in two pieces. */
class PieceReceiverTest {
    private final Listing listing = Listing.file("film", (1 << 20) + 10, 0, 0);
    private final List<String> asked = new ArrayList<>();
    private final Store store = (Store) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Store.class, Store.Part.class}, (self, method, arguments) -> {
                asked.add(method.getName());
                return switch (method.getName()) {
                    case "part" -> self;
                    case "present" -> new BitSet();
                    case "unsavedEntries" -> List.of();
                    default -> null;
                };
            });

    /** @param slices each as piece:bytes */
    private void take(String slices) {
        Echo pipe = new Echo(Integer.MAX_VALUE);
        TransferFraming sender = new TransferFraming(pipe, new ByteBudget(1 << 20).lease());
        sender.write(
                TransferFraming.LISTING,
                Bytes.concat(Bytes.wrap(new byte[PieceReceiver.ID_BYTES]), Bytes.wrap(listing.encode()))
                        .backingArray());
        sender.write(TransferFraming.CONFIRMED, new byte[0]);
        for (String slice : slices.split(" ")) {
            String[] parts = slice.split(":");
            sender.write(TransferFraming.PIECE, Integer.parseInt(parts[0]), new byte[Integer.parseInt(parts[1])]);
        }
        sender.write(TransferFraming.END, new byte[0]);
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            new PieceReceiver(
                            ProtocolHost.of(world.peer(options -> {})),
                            new PieceExchange(null),
                            store,
                            new TransferOptions().server(TransferOptions.PUBLIC_SERVER))
                    .receive(pipe, new Offered.Files("film", false, listing.bytes(), 1, "", true));
        }
    }

    @Test
    void a_piece_is_there_with_its_last_slice() {
        take("1:4 1:6 0:1048576");

        assertThat(asked).containsSequence("write", "write", "markComplete", "write", "markComplete", "finish");
    }

    @ParameterizedTest
    @CsvSource({
        "1:10, stopped after 1 of 2",
        "0:1048576 1:9, stopped after 1 of 2",
        "1:10 1:10, stopped after 1 of 2",
        "1:4 0:6, that does not exist",
        "1:4 1:7, that does not exist",
        "1:0, that does not exist",
        "2:1, that does not exist"
    })
    void what_does_not_make_the_whole_file_does_not_get_its_name(String slices, String why) {
        assertThatThrownBy(() -> take(slices)).hasMessageContaining(why);
        assertThat(asked).doesNotContain("finish");
    }
}
