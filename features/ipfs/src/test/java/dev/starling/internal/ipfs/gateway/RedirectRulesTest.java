package dev.starling.internal.ipfs.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.internal.ipfs.gateway.RedirectRules.Action;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Web Redirects File specification. */
class RedirectRulesTest {
    private static Optional<Action> match(String file, String... path) {
        return RedirectRules.parse(file.getBytes(UTF_8))
                .match(Stream.of(path).map(Bytes::utf8).toList());
    }

    @Test
    void the_first_matching_rule_wins_and_redirects_permanently_by_default() {
        String file = "\ufeff# moved\r\n\r\n \t/a/  /b \r\n/a /c 302\n/* /d 404";

        assertThat(match(file, "a")).contains(new Action(301, "/b"));
        assertThat(match(file, "a", "x")).contains(new Action(404, "/d"));
        assertThat(match("/a /b", "b")).isEmpty();
    }

    @Test
    void placeholders_and_the_splat_are_inserted_percent_encoded() {
        assertThat(match("/:y/:year/* https://example.org:8443/:year/:y/:y/:splat", "a?", "ü", "c", "$1"))
                .contains(new Action(301, "https://example.org:8443/%C3%BC/a%3F/a%3F/c/%241"));
        assertThat(match("/blog-* /posts/:splat", "blog-one", "two")).contains(new Action(301, "/posts/one/two"));
        assertThat(match("/grün /grüner", "grün")).contains(new Action(301, "/gr%C3%BCner"));
    }

    @Test
    void a_visitors_path_cannot_redirect_to_another_host() {
        assertThat(match("/go* /:splat", "go", "example.org")).contains(new Action(301, "/example.org"));
        assertThat(match("/* /:splat", "\\example.org")).contains(new Action(301, "/%5Cexample.org"));
    }

    @Test
    void the_parameters_of_the_request_replace_those_of_the_rule() {
        assertThat(new Action(301, "/b?x=1&y=2#top").location("y=3&z")).isEqualTo("/b?x=1&y=3&z#top");
    }

    @ParameterizedTest
    @CsvSource({
        "/a, FROM TO",
        "/a /b 301 Country=nz, FROM TO",
        "/a /b 301!, forced",
        "/a /b 304, status 304",
        "a /b, FROM must begin",
        "/*/a /b, asterisk",
        "/a javascript:alert(1), TO must begin",
        "/:a/:a /b, :a twice"
    })
    void an_invalid_rule_is_reported_with_its_line(String rule, String reason) {
        assertThatThrownBy(() -> match("/ok /ok\n" + rule, "ok")).hasMessageContainingAll("line 2", reason);
    }

    @Test
    void files_and_targets_have_limits_and_a_rewrite_stays_within_the_site() {
        assertThatThrownBy(() -> match("#".repeat(RedirectRules.BYTES_MAX + 1))).hasMessageContaining("65536 bytes");
        assertThatThrownBy(() -> match("/:a " + "/:a".repeat(20_000), "x".repeat(4000)))
                .hasMessageContaining("characters");
        assertThatThrownBy(() -> match("/a https://example.org 200", "a")).hasMessageContaining("not a URL");
    }
}
