package dev.starling.internal.host.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class ResponseHeadTest {
    @Test
    void dates_have_the_fixed_format_of_the_rfc() {
        assertThat(ResponseHead.date(Instant.parse("1994-11-06T08:49:37.999Z").toEpochMilli()))
                .isEqualTo("Sun, 06 Nov 1994 08:49:37 GMT");
        assertThat(ResponseHead.date(Instant.parse("2029-12-31T23:00:09Z").toEpochMilli()))
                .isEqualTo("Mon, 31 Dec 2029 23:00:09 GMT");
    }
}
