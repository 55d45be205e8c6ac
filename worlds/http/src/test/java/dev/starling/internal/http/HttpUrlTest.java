package dev.starling.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** URLs as people write them, and the proxy that the environment selects for them. */
class HttpUrlTest {
    @ParameterizedTest
    @CsvSource({
        "HTTP://My_Tracker:8000/announce, http://my_tracker:8000/announce",
        "http://h/my files/ä%20[1]?a=100%#top, http://h/my%20files/%C3%A4%20%5B1%5D?a=100%25",
        "https://ann:p@ss@bücher.example, https://xn--bcher-kva.example/",
        "http://[::1]:81?x, http://[::1]:81/?x"
    })
    void a_url_is_repaired_and_printed_without_credentials(String given, String expected) {
        assertThat(HttpUrl.parse(given)).hasToString(expected);
    }

    @Test
    void an_error_does_not_show_the_password() {
        assertThatThrownBy(() -> HttpUrl.parse("http://ann:secret@h:99999/"))
                .hasMessage("\"http://ann:***@h:99999/\" is not a valid URL: its port must be 1 to 65535");
    }

    @ParameterizedTest
    @CsvSource({
        "../c d, http://h/c%20d, ann:pw",
        "?q, http://h/a/b?q, ann:pw",
        "//other/x, http://other/x, ''",
        "http://h:81/, http://h:81/, ''"
    })
    void a_redirect_keeps_the_credentials_only_within_the_origin(String location, String expected, String credentials) {
        HttpUrl next = HttpUrl.parse("http://ann:pw@h/a/b").resolve(location);

        assertThat(next).hasToString(expected);
        assertThat(next.credentials()).isEqualTo(credentials);
    }

    @ParameterizedTest
    @CsvSource({
        "http://a.test, http://plain:1080", "wss://a.test, socks5h://all:9", "http://www.example.org, ''",
        "http://notexample.org, http://plain:1080", "http://10.1.2.3, ''", "http://11.1.2.3, http://plain:1080"
    })
    void the_proxy_is_selected_as_curl_does(String url, String expected) throws IOException {
        ProxySettings settings = new ProxySettings(
                Map.of("http_proxy", "plain", "ALL_PROXY", "socks5h://all:9", "NO_PROXY", ".example.org, 10.0.0.0/8"));

        assertThat(settings.proxyFor(HttpUrl.parse(url)).map(HttpUrl::origin).orElse(""))
                .isEqualTo(expected);
    }

    @Test
    void a_socks_proxy_needs_no_version_and_an_exempt_domain_may_begin_with_a_star() throws IOException {
        ProxySettings settings = new ProxySettings(Map.of("all_proxy", "socks://all:9/", "no_proxy", "*.example.org"));

        assertThat(settings.proxyFor(HttpUrl.parse("http://a.test")).map(HttpUrl::origin))
                .hasValue("socks5h://all:9");
        assertThat(settings.proxyFor(HttpUrl.parse("http://www.example.org"))).isEmpty();
    }
}
