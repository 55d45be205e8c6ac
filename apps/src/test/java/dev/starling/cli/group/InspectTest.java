package dev.starling.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.frame.ExitCode;
import dev.starling.internal.srp.SrpInspector;
import dev.starling.internal.store.lines.LineInput;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code starling inspect}: a line out for each line in. */
class InspectTest {
    private static final String QUERY = hex("{\"type\":8,\"messageHex\":\"7b7d\"}");
    private static final String PUBLISH = hex("{\"type\":5,\"messageHex\":\"68656c6c6f\"}");

    private static String hex(String json) {
        return HexFormat.of().formatHex(SrpInspector.encode(json));
    }

    @Test
    void answers_keep_the_order_of_their_lines() {
        String input = PUBLISH + "\nzz\n\n  " + QUERY.toUpperCase(java.util.Locale.ROOT) + "\r\n03050b11\nabc\n"
                + "0".repeat(LineInput.BYTES_MAX + 2) + "\n" + PUBLISH;
        Result result = new Cli().reads(input).call("inspect", "--srp", "-");
        assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(result.err()).isEmpty();
        List<String> lines = result.lines();
        assertThat(lines).hasSize(7).allMatch(line -> line.startsWith("{\"") && line.endsWith("}"));
        assertThat(lines.get(0)).contains("\"typeName\":\"PUBLISH\"").isEqualTo(lines.get(6));
        assertThat(lines.get(1)).contains("\"error\":\"bad-hex\"").contains("character 1 is");
        assertThat(lines.get(2)).contains("\"typeName\":\"QUERY\"");
        assertThat(lines.get(3)).contains("\"error\":");
        assertThat(lines.get(4)).contains("\"error\":\"bad-hex\"").contains("3 hexadecimal digits");
        assertThat(lines.get(5)).contains("\"error\":\"line-too-long\"");
    }

    @Test
    void digits_are_read_as_tools_and_shells_write_them() {
        String spaced = PUBLISH.replaceAll("..", "$0 ");
        String decoded = Cli.run("inspect", "--srp", PUBLISH).out();
        for (String form : List.of(
                "0x" + PUBLISH,
                spaced,
                spaced.strip().replace(' ', ':'),
                '"' + PUBLISH + '"',
                "0x" + spaced.strip().replace(" ", ", 0x"),
                '\ufeff' + PUBLISH)) {
            assertThat(Cli.run("inspect", "--srp", form).out()).as(form).isEqualTo(decoded);
        }
        byte[] notepad = ('\ufeff' + PUBLISH + "\r\n" + PUBLISH).getBytes(StandardCharsets.UTF_8);
        assertThat(new Cli()
                        .reads(new ByteArrayInputStream(notepad))
                        .call("inspect", "--srp", "-")
                        .out())
                .isEqualTo(decoded + decoded);
        byte[] powerShell = ('\ufeff' + PUBLISH + "\r\n" + PUBLISH).getBytes(StandardCharsets.UTF_16LE);
        assertThat(new Cli()
                        .reads(new ByteArrayInputStream(powerShell))
                        .call("inspect", "--srp", "-")
                        .exitCode())
                .isNotZero();
    }

    @Test
    void the_addresses_of_a_dump_are_not_read_as_bytes() {
        for (String dump :
                List.of("00000000: 0305 0b11 0100  ......", "0000000 0503 110b 0001", "0x0000:  0305 0b11 0100")) {
            assertThat(Cli.run("inspect", "--srp", dump).out()).as(dump).contains("bad-hex", "xxd -p");
        }
    }

    @Test
    void what_was_decoded_is_encoded_back_byte_for_byte() {
        Result lines = new Cli().reads(PUBLISH + "\n" + QUERY + "\n").call("inspect", "--srp", "-");
        assertThat(lines.exitCode()).isZero();
        Result back = new Cli().reads(lines.out()).call("inspect", "--srp", "-", "--encode");
        assertThat(back).isEqualTo(new Result(0, PUBLISH + "\n" + QUERY + "\n", ""));
        Result refused =
                new Cli().reads("{\"type\":99}\nnothing\n" + lines.out()).call("inspect", "--encode");
        assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(refused.lines()).hasSize(4).endsWith(PUBLISH, QUERY);
        assertThat(refused.lines().subList(0, 2)).allMatch(line -> line.startsWith("{\"error\":\"bad-line\""));
    }

    @Test
    void the_strings_of_a_datagram_are_quoted() {
        for (String evil :
                new String[] {"\u009b2J", "\u202egnp", "\u007f", "\u2028", "\udb40\udc01", "\\u001b]0;x\\u0007"}) {
            String body = "{\"x\":\"" + evil + "\"}";
            String datagram = hex("{\"type\":5,\"index\":0,\"messageHex\":\""
                    + HexFormat.of().formatHex(body.getBytes(StandardCharsets.UTF_8)) + "\"}");
            Result decoded = Cli.run("inspect", "--srp", datagram);
            assertThat(decoded.exitCode()).isZero();
            GroupOfProcessesTest.harmless(decoded);
            assertThat(decoded.lines()).singleElement().asString().contains("\"message\":{\"x\":\"\\u");
            assertThat(new Cli()
                            .reads(decoded.out())
                            .call("inspect", "--encode")
                            .lines())
                    .containsExactly(datagram);
        }
        GroupOfProcessesTest.harmless(Cli.run("inspect", "--srp", "00\u202e"));
        GroupOfProcessesTest.harmless(new Cli().reads("\u001b[2J\u009b\n").call("inspect", "--encode"));
    }

    @Test
    void a_reader_that_has_gone_ends_it_quietly() {
        assertThat(new Cli().closed().reads(PUBLISH + "\n").call("inspect", "--srp", "-"))
                .isEqualTo(new Result(0, "", ""));
    }
}
