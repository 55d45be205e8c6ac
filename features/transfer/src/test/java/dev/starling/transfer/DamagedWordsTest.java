package dev.starling.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.core.json.JsonValues;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the other side of a code says, changed by chance: it is read as something that makes sense, or refused. */
class DamagedWordsTest {
    private static final int ROUNDS = 5_000;
    private static final List<@Nullable Object> ODD = Arrays.asList(
            null,
            true,
            -1L,
            0L,
            70_000L,
            Long.MAX_VALUE,
            0.5,
            "",
            "/",
            "x".repeat(300),
            List.of(),
            List.of(1L),
            Map.of());

    private final SplittableRandom random = new SplittableRandom(11);

    @Test
    void a_listing_is_refused_or_has_pieces_that_hold_its_bytes() {
        int refused = 0;
        for (int i = 0; i < ROUNDS; i++) {
            long size = random.nextLong(Long.MAX_VALUE) >> random.nextInt(Long.SIZE);
            byte[] bytes = new Listing(
                            "holiday",
                            true,
                            List.of(
                                    new Listing.Entry("a", true, 0, 0755, 1),
                                    new Listing.Entry("a/b", false, size, 0644, 2)))
                    .encode();
            for (int left = random.nextInt(3); left > 0; left--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            try {
                Listing read = Listing.decode(ByteBuffer.wrap(bytes));
                assertThat(read.pieces()).as(Bytes.wrap(bytes).hex()).isBetween(0, 1 << 16);
                assertThat((long) read.pieces() * read.pieceBytes()).isGreaterThanOrEqualTo(read.bytes());
            } catch (IllegalArgumentException e) {
                refused++;
            }
        }
        assertThat(refused).isStrictlyBetween(0, ROUNDS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'offer':{'message':'hello'}}",
                "{'offer':{'file':{'filename':'a','filesize':5}}}",
                "{'offer':{'directory':{'mode':'zipfile/deflated','dirname':'a','zipsize':9,'numbytes':5,'numfiles':1}}}",
                "{'offer':{'starling':{'name':'a','folder':false,'bytes':5,'files':1,'from':'laptop'}}}",
                "{'transit':{'hints-v1':[{'type':'direct-tcp-v1','hostname':'a','port':1},"
                        + "{'type':'relay-v1','hints':[{'type':'direct-tcp-v1','hostname':'b','port':2}]}]}}",
                "{'starling-4':{'transfer':1,'gives':true,'addresses':['/ip4/192.0.2.1/tcp/1'],"
                        + "'peer':'12D3KooWE1BUJ4UXRdL6C3joUpYZAnyDdrPS9K1APndozGXxMHge'}}"
            })
    void offers_hints_and_versions_with_values_of_any_kind_are_read_or_ignored(String right) {
        Object whole = JsonValues.parse(right.replace('\'', '"'));
        int read = 0;
        for (int i = 0; i < ROUNDS; i++) {
            if (damaged(whole) instanceof Map<?, ?> message) {
                if (Offered.of(message).orElse(null) instanceof Offered.Files files) {
                    assertThat(Math.min(files.bytes(), files.files())).isNotNegative();
                }
                Hints.of(message)
                        .ifPresent(hints ->
                                assertThat(hints.direct()).allMatch(at -> at.port() > 0 && at.port() <= 65_535));
                read += Offered.of(message).isPresent()
                                || Hints.of(message).isPresent()
                                || RemoteStarling.of(message).isPresent()
                        ? 1
                        : 0;
            }
        }
        assertThat(read).isStrictlyBetween(0, ROUNDS);
    }

    private @Nullable Object damaged(@Nullable Object value) {
        if (random.nextInt(8) == 0) {
            return ODD.get(random.nextInt(ODD.size()));
        }
        if (value instanceof Map<?, ?> map) {
            Map<Object, @Nullable Object> changed = new LinkedHashMap<>();
            map.forEach((key, inner) -> changed.put(key, damaged(inner)));
            return changed;
        }
        return value instanceof List<?> list ? list.stream().map(this::damaged).toList() : value;
    }
}
