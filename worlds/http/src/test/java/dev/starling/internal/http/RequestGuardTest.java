package dev.starling.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestGuardTest {
    private final RequestGuard guard = RequestGuard.forLocalNetwork();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "192.168.1.7:8801",
                "[fe80::1]:8801",
                "localhost",
                "laptop:8801",
                "Anns-Mac.local:8801",
                "nas.home.arpa"
            })
    void addresses_and_local_names_are_allowed(String host) {
        assertThat(guard.allowsHost(host)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "other.test:8801",
                "127.0.0.1.other.test",
                "local.other.test",
                "localhost.other.test:80",
                "a:1:2"
            })
    void names_that_an_attacker_could_rebind_are_refused(String host) {
        assertThat(guard.allowsHost(host)).isFalse();
    }

    @Test
    void a_public_name_is_accepted_only_if_the_user_has_allowed_exactly_that_name() {
        RequestGuard named = RequestGuard.forLocalNetwork(Set.of("Files.example.org"));
        assertThat(List.of("files.example.org", "FILES.example.org:8443", "10.0.0.2"))
                .allMatch(named::allowsHost);
        assertThat(List.of("example.org", "x.files.example.org", "files.example.org.other.test", ""))
                .noneMatch(named::allowsHost);
    }

    @Test
    void only_the_servers_own_origin_is_allowed() {
        assertThat(guard.allowsOrigin("http://10.0.0.2:8801", "10.0.0.2:8801")).isTrue();
        assertThat(guard.allowsOrigin("http://10.0.0.2:8802", "10.0.0.2:8801")).isFalse();
        assertThat(guard.allowsOrigin("null", "10.0.0.2:8801")).isFalse();
    }

    @Test
    void a_target_is_decoded_exactly_once() {
        assertThat(RequestTarget.parse("/-%2Fa+b%252F?p=x%26y+z&p=second"))
                .isEqualTo(new RequestTarget("/-/a+b%2F", Map.of("p", "x&y z")));
    }
}
