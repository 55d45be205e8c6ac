package dev.starling.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The parser's own errors name the option as it was typed, the value, and what is accepted. */
@NullMarked
class ParserMessagesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            simulate reputation --runs many   | --runs must be a whole number such as 10, not "many"
            ping 127.0.0.1:1 -n 99999999999   | --count is out of range: 99999999999
            interop trnsport                  | invalid TEST: it must be one of transport, perf, kad-dht, not "trnsport"
            host --dht maybe                  | --dht must be one of auto, server, client, off, not "maybe"
            simulate snapshots 10             | unexpected argument "10"; this command takes only options
            chat my room                      | unexpected argument "room"; remove it, or put quotes
            """)
    void a_wrong_argument_is_explained_without_java_terms(String line, String message) {
        Cli.Result result = Cli.run(line.split(" "));
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains(message);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            testbed --otlp ftp://example.org/?key=hunter2
            torrent create pom.xml --tracker ftp://example.org/announce?passkey=hunter2
            pair laptop --relay-url ftp://example.org/v1?key=hunter2
            ipfs get https://example.org/page?key=hunter2
            status https://example.org/?key=hunter2
            """)
    void a_usage_error_hides_the_query_of_a_url(String line) {
        Cli.Result result = Cli.run(line.split(" "));
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("example.org").doesNotContain("hunter2");
    }
}
