package dev.starling.internal.groups;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.peer.GroupKeys;
import java.util.Collections;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyRotationCodecTest {
    private static final int HEAD_BYTES = 32;

    @ParameterizedTest
    @CsvSource({"0, true", "3, true", "4, false"})
    void four_entries_with_the_readers_name_are_tried_and_no_more(int spoilt, boolean found) {
        Identity reader = Identity.generate(new SplittableRandom(1));
        byte[] message = KeyRotationCodec.write(
                GroupKeys.derive("birds", "next"), Collections.nCopies(spoilt + 1, reader.publicKey()));
        int entryBytes = (message.length - HEAD_BYTES) / (spoilt + 1);
        for (int i = 1; i <= spoilt; i++) {
            message[HEAD_BYTES + i * entryBytes - 1]++;
        }

        assertThat(KeyRotationCodec.read(Bytes.wrap(message), reader).isPresent())
                .isEqualTo(found);
    }
}
