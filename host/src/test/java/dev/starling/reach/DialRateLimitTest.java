package dev.starling.reach;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Strangers who name a victim's address as theirs have it dialed a few times, however many they are. */
final class DialRateLimitTest {
    private static final long SECOND = 1_000_000_000L;

    private final DialRateLimit places = new DialRateLimit();

    private static List<Multiaddr> ports(String host, int first) {
        return IntStream.range(first, first + 8)
                .mapToObj(port -> Multiaddr.parse(host + "/udp/" + port + "/quic-v1"))
                .toList();
    }

    @Test
    void a_thousand_calls_in_as_many_seconds_are_32_attempts_and_one_in_20_seconds() {
        int attempts = IntStream.range(0, 1000)
                .map(call -> places.take(ports("/ip4/11.0.0.1", 2000 + 8 * call), call * SECOND)
                        .size())
                .sum();
        assertThat(attempts).isEqualTo(32 + 49);
        assertThat(places.take(ports("/ip4/11.0.0.2", 2000), 999 * SECOND)).hasSize(8);
    }

    @Test
    void in_ipv6_a_network_is_one_place() {
        int attempts = IntStream.range(1, 100)
                .map(host -> places.take(ports("/ip6/2a01::" + host, 2000), 0).size())
                .sum();
        assertThat(attempts).isEqualTo(32);
    }

    @Test
    void a_place_that_has_answered_begins_anew() {
        List<Multiaddr> home = ports("/ip4/11.0.0.1", 2000);
        for (int i = 0; i < 4; i++) {
            places.take(home, 0);
        }
        assertThat(places.take(home, 0)).isEmpty();
        places.answered(home.getFirst());
        assertThat(places.take(home, 0)).isEqualTo(home);
    }
}
