package dev.starling.cli;

import static dev.starling.cli.NonsenseValuesTest.EMPTY;
import static dev.starling.cli.NonsenseValuesTest.hostSettings;
import static dev.starling.cli.NonsenseValuesTest.row;
import static dev.starling.cli.NonsenseValuesTest.streamAddresses;

import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** Nonsense for the commands whose peers look for company. */
final class CompanyRows {
    private CompanyRows() {}

    /** What looks for others who want the same. */
    private static Stream<Arguments> inCompany(String start, Arguments... more) {
        return Stream.of(
                        hostSettings(start),
                        streamAddresses(start + " --listen"),
                        streamAddresses(start + " --bootstrap"),
                        Stream.of(row(start + " extra", "extra")),
                        Stream.of(more))
                .flatMap(rows -> rows);
    }

    /** What sends and gets by a code. */
    private static Stream<Arguments> byCode(String start, Arguments... more) {
        return Stream.of(
                        hostSettings(start),
                        streamAddresses(start + " --bootstrap"),
                        Stream.of(
                                row(start + " --relay-url 192.0.2.7:4000", "192.0.2.7:4000", "ws://"),
                                row(start + " --transit-helper 192.0.2.7", "192.0.2.7", "tcp:")),
                        Stream.of(more))
                .flatMap(rows -> rows);
    }

    /** What takes part in swarms. */
    private static Stream<Arguments> inSwarms(String start, Arguments... more) {
        return Stream.concat(
                Stream.of(
                        row(start + " extra", "extra"),
                        row(start + " --port 65536", "--port", "65536"),
                        row(start + " --host localhost", "--host", "localhost"),
                        row(start + " --peer 192.0.2.7", "--peer", "192.0.2.7"),
                        row(start + " --upload-limit 5", "--upload-limit", "1KiB"),
                        row(start + " --dht 192.0.2.7", "--dht", "192.0.2.7"),
                        row(start + " --no-dht --dht 192.0.2.7:1", "--no-dht")),
                Stream.of(more));
    }

    static Stream<Arguments> all() {
        return Stream.of(
                        inSwarms(
                                "torrent get nothing.torrent",
                                row("torrent get", "missing argument TORRENT"),
                                row("torrent get magnet:?dn=x", "xt=urn:btih:"),
                                row("torrent get x --output " + EMPTY, "--output")),
                        inSwarms(
                                "torrent seed nothing.torrent",
                                row("torrent seed", "missing argument TORRENT"),
                                row("torrent seed x --files " + EMPTY, "--files")),
                        Stream.of(
                                row("torrent", "create, get or seed"),
                                row("torrent fetch", "fetch"),
                                row("torrent create", "specify a file"),
                                row("torrent create x --output " + EMPTY, "--output"),
                                row("torrent create x --tracker example.org", "--tracker", "example.org"),
                                row("torrent create x --piece-size 1000", "--piece-size", "power of two"),
                                row("tracker --listen 6969", "--listen", "6969"),
                                row("compute", "missing argument PROGRAM"),
                                row("compute x.wasm", "--inputs"),
                                row(
                                        "compute x.wasm --inputs x --out y --open --secret-file z",
                                        "--secret-file",
                                        "--open"),
                                row("volunteer --open --secret-file z", "--secret-file", "--open"),
                                row("compute x.wasm --inputs x", "--out"),
                                row("compute x.wasm --inputs " + EMPTY, "--inputs"),
                                row("compute x.wasm --inputs x --out " + EMPTY, "--out"),
                                row("compute x.wasm --inputs x --out y --copies 0", "--copies", "0"),
                                row("compute x.wasm --inputs x --out y --local --mdns", "--local", "--mdns"),
                                row("compute x.wasm --inputs x --out y --local --page", "--local", "--page"),
                                row("volunteer --cores 0", "--cores", "0"),
                                row("volunteer --memory 5", "--memory", "64KiB"),
                                row("simulate volunteers --check four", "boinc", "four"),
                                row("simulate volunteers --lies never", "when-trusted", "never"),
                                row("simulate volunteers --units 0", "units", "1 to"),
                                row("simulate volunteers --seconds 0", "--seconds", "0.1"),
                                row("simulate volunteers --liars 1", "liars", "1"),
                                row("simulate volunteers --lying 2", "--lying", "2"),
                                row("simulate volunteers --churn -1", "churn", "-1"),
                                row("volunteer --hours 3-4", "3-4", "22:00-07:00"),
                                row("volunteer --hours 03:00-04:00 --always", "--always"),
                                row("compute x.wasm --inputs x --out y --local --cores 0", "--cores", "0"),
                                row("compute x.wasm --inputs x --out y --local --memory 5", "--memory"),
                                row("compute x.wasm --inputs x --out y --local --fuel 0", "--fuel", "0"),
                                row("gnutella --role leaf", "--connect"),
                                row("gnutella --role hub", "--role", "hub"),
                                row("gnutella --listen 6346", "--listen", "6346"),
                                row("gnutella --listen [::1]:6346", "--listen", "IPv4"),
                                row("gnutella --connect 192.0.2.7", "--connect", "192.0.2.7"),
                                row("gnutella --get", "--search"),
                                row("gnutella --search " + EMPTY, "--search"),
                                row("gnutella --output " + EMPTY, "--output"),
                                row("gnutella music extra", "extra"),
                                row("napster", "--server", "--serve"),
                                row("napster --serve music", "--server"),
                                row("napster --server 192.0.2.7", "--server", "192.0.2.7"),
                                row("napster --server 192.0.2.7:1 --nick " + EMPTY, "--nick"),
                                row("napster --serve --listen 8888", "--listen", "8888"),
                                row("napster --server 192.0.2.7:1 --get", "--search"),
                                row("napster --server 192.0.2.7:1 --search " + EMPTY, "--search"),
                                row("napster --server 192.0.2.7:1 --output " + EMPTY, "--output")),
                        byCode(
                                "get 7-a-b",
                                row("get 7-a-b extra", "extra"),
                                row("get --from nobody", "--from", "nobody"),
                                row("get crossover", "crossover", "begins with a number"),
                                row("get 7-crossover-clokwork", "clockwork", "--as-typed"),
                                row("get 7-a-b --output-file " + EMPTY, "--output")),
                        byCode(
                                "send nothing-here",
                                row("send", "--text"),
                                row("send nothing-here --text x", "--text"),
                                row("send nothing-here --to 0", "--to", "0"),
                                row("send nothing-here --to 1.5", "--to", "1.5", "contact"),
                                row("up --inbox " + EMPTY, "--inbox"),
                                row("up --inbox files --inbox-limit 0", "--inbox-limit", "0"),
                                row("send nothing-here --port 1", "--port", "--page"),
                                row("send nothing-here --page --port 65536", "--port", "65536"),
                                row("send nothing-here --page --into nowhere", "--into", "nowhere"),
                                row("send nothing-here --page --allow-host a/b", "--allow-host", "a/b"),
                                row("send nothing-here --code crossover", "--code", "crossover"),
                                row("send nothing-here --code-length 17", "--code-length", "17")),
                        inCompany(
                                "chat x",
                                row("chat", "ROOM"),
                                row("chat --with nobody", "--with", "nobody"),
                                row("chat x --name " + EMPTY, "1 to 64"),
                                row("chat x --into /dev/null", "--into", "/dev/null"),
                                row("chat x --relay-url 192.0.2.7:4000", "192.0.2.7:4000", "ws://"),
                                row("chat x --secret-file " + EMPTY, "--secret-file")),
                        inCompany("compute x.wasm --inputs x --out y"),
                        Stream.of(
                                row("rooms --delete " + EMPTY, "--delete"),
                                row("rooms --id 1", "--id"),
                                row("rooms extra", "extra")),
                        Stream.of(
                                row("groups --delete " + EMPTY, "--delete"),
                                row("groups --id 12345678", "--id"),
                                row("groups --state " + EMPTY, "--state"),
                                row("groups extra", "extra")),
                        inCompany("volunteer"),
                        inCompany("topic x", row("topic " + EMPTY, "NAME"), row("topic " + "x".repeat(1025), "1024")),
                        inCompany(
                                "cursors x",
                                row("cursors " + EMPTY, "1 to 200"),
                                row("cursors --static-url ftp://example.org", "--static-url", "ftp://example.org"),
                                row("cursors --export " + EMPTY, "--export"),
                                row("cursors x --port 65536", "--port", "65536"),
                                row("cursors x --host localhost", "--host", "localhost"),
                                row("cursors x --origin example.org", "--origin", "example.org"),
                                row("cursors x --public-url example.org", "--public-url", "example.org"),
                                row("cursors x --public-url https://example.org/rooms", "--public-url", "path"),
                                row("cursors x --public-url https://example.org:65536", "--public-url", "65536"),
                                row("cursors x --ice turn:192.0.2.7:3478", "--turn-secret-file"),
                                row("cursors x --turn-secret-file " + EMPTY, "--turn-secret-file"),
                                row("cursors x --ice 192.0.2.7:3478", "stun:HOST:PORT"),
                                row("cursors x --secret-file " + EMPTY, "--secret-file")))
                .flatMap(rows -> rows);
    }
}
