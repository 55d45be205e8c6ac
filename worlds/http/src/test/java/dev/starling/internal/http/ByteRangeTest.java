package dev.starling.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The Range header of RFC 9110 §14. */
class ByteRangeTest {
    @Test
    void ranges_keep_their_order_and_end_with_the_resource() {
        assertThat(ByteRange.parseAll("Bytes=6-16, 0-0,-3,95-99999999999999999999,200-", 100))
                .contains(List.of(
                        new ByteRange(6, 17), new ByteRange(0, 1), new ByteRange(97, 100), new ByteRange(95, 100)));
    }

    @Test
    void ranges_beyond_the_end_are_unsatisfiable() {
        assertThat(ByteRange.parseAll("bytes=100-,-0", 100)).contains(List.of());
        assertThat(ByteRange.parse("bytes=100-", 100)).isNull();
    }

    @Test
    void malformed_and_amplifying_headers_are_ignored() {
        for (String header :
                List.of("", "lines=1-2", "bytes=-", "bytes=a-", "bytes=0-,0-", "bytes=" + "1-1,".repeat(64) + "1-1")) {
            assertThat(ByteRange.parseAll(header, 100)).as(header).isEmpty();
        }
    }

    @Test
    void an_empty_resource_is_sent_whole() {
        assertThat(ByteRange.parse("bytes=0-", 0)).isEqualTo(new ByteRange(0, 0));
    }
}
