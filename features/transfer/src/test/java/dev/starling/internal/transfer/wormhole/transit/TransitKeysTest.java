package dev.starling.internal.transfer.wormhole.transit;

import static dev.starling.internal.transfer.wormhole.Vectors.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.transfer.wormhole.Vectors;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** What is said on plain connections, as magic-wormhole's programs say it. */
class TransitKeysTest {
    @Test
    void records_are_numbered_for_each_direction() {
        Vectors.of("records").forEach(vector -> {
            TransitKeys keys = new TransitKeys(bytes(vector.get("transitKey")));
            boolean sender = vector.get("from").asString().equals("sender");
            long number = vector.get("number").asLong();
            Records writing = keys.records(sender, number);
            Records reading = keys.records(sender, number);
            byte[] message = Vectors.plaintext(vector);
            byte[] frame = new byte[Records.sealedBytes(message.length)];
            writing.seal(message, 0, message.length, frame, 0);
            Vectors.isSealed(frame, vector, "frame");
            byte[] record = Arrays.copyOfRange(frame, 4, frame.length);
            assertThat(reading.open(record)).isEqualTo(message);
            assertThat(reading.open(record)).as("the same once more").isNull();
        });
    }

    @Test
    void the_first_lines_of_a_connection_show_who_is_there() {
        Vectors.of("handshakes").forEach(vector -> {
            TransitKeys keys = new TransitKeys(bytes(vector.get("transitKey")));
            assertThat(keys.greeting(true)).isEqualTo(vector.get("sender").asString());
            assertThat(keys.greeting(false)).isEqualTo(vector.get("receiver").asString());
            assertThat(keys.relayRequest(vector.get("side").asString()))
                    .isEqualTo(vector.get("relay").asString());
        });
    }
}
