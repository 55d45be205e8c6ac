package dev.starling.cli.group;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonWriter;
import dev.starling.cli.frame.Output;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.VisibleEscapes;
import dev.starling.internal.srp.SrpInspector;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.lines.LineInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling inspect}. */
@Command(
        header = "Decode datagrams into JSON, or encode them back.",
        description = {
            "Prints one line for each line of input, in the same order; empty lines are skipped. A datagram that is not"
                    + " well-formed, or a line that cannot be read, becomes {\"error\",\"reason\"} in its place, and the exit"
                    + " code is 1.",
            "",
            "With --encode the input is such JSON lines and the output is bare hex, byte for byte what was decoded."
                    + " The output is the same with and without --json."
        },
        footer = {
            "  starling inspect --srp 03050b11010006…",
            "  starling inspect --srp - < datagrams.hex | jq .typeName",
            "  starling inspect --srp - < datagrams.hex | starling inspect --srp - --encode"
        })
public final class InspectCommand extends CliCommand {
    private static final HexFormat HEX = HexFormat.of();

    @Option(
            names = "--srp",
            arity = "0..1",
            fallbackValue = "",
            paramLabel = "HEX|-",
            description =
                    "Treat the input as datagrams of the Stream Relay Protocol (group messages). Give one datagram in hex, or - to read one per line from stdin.")
    private @Nullable String srp;

    @Option(names = "--encode", description = "Encode JSON lines to hex instead of decoding.")
    private boolean encode;

    @Parameters(
            arity = "0..*",
            paramLabel = "LINE",
            description =
                    "Input to use instead of stdin: each argument is one datagram in hex, or with --encode one JSON object.")
    private List<String> more = new ArrayList<>();

    private boolean refused;

    public InspectCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        if (srp == null && !encode) {
            throw usage("missing option --srp: specify the protocol of the datagrams, as in 'starling inspect"
                    + " --srp HEX' for the Stream Relay Protocol");
        }
        List<String> given = new ArrayList<>(more);
        if (srp != null && !srp.isEmpty()) {
            given.addFirst(srp);
        }
        if (given.isEmpty() || given.equals(List.of("-"))) {
            readAll(console.out());
        } else if (given.contains("-")) {
            throw usage("- (stdin) and lines given as arguments exclude each other: give only one of them");
        } else {
            given.forEach(line -> convert(line, console.out()));
        }
        return refused ? ExitCode.FAILED : ExitCode.DONE;
    }

    private void readAll(Output out) {
        LineInput lines = LineInput.withAnyEnding(shell().in());
        try {
            for (LineInput.Line line = lines.next(); line != null; line = lines.next()) {
                switch (line.problem()) {
                    case NONE -> convert(line.text(), out);
                    case TOO_LONG -> refuse("line-too-long", line.problem().text, out);
                    case NOT_UTF_8, UTF_16 -> refuse("bad-text", line.problem().text, out);
                }
                if (!lines.hasBuffered()) {
                    // An interactive caller gets each result before it writes the next line.
                    out.flush();
                }
            }
        } catch (IOException e) {
            throw new CommandFailed("cannot read stdin: " + FileProblems.text(e));
        }
    }

    private void convert(String line, Output out) {
        String text = line.strip();
        if (text.isEmpty()) {
            return;
        }
        if (encode) {
            encode(text, out);
        } else {
            decode(text, out);
        }
    }

    private void decode(String hex, Output out) {
        byte[] datagram;
        try {
            datagram = HexText.parse(hex);
        } catch (IllegalArgumentException e) {
            refuse("bad-hex", String.valueOf(e.getMessage()), out);
            return;
        }
        String json = SrpInspector.describe(datagram);
        refused |= json.startsWith("{\"error\"");
        out.line(VisibleEscapes.in(json));
    }

    private void encode(String json, Output out) {
        try {
            out.line(HEX.formatHex(SrpInspector.encode(json)));
        } catch (IllegalArgumentException e) {
            refuse("bad-line", String.valueOf(e.getMessage()), out);
        }
    }

    private void refuse(String error, String reason, Output out) {
        refused = true;
        out.line(JsonWriter.line(new Refusal(error, reason)));
    }

    record Refusal(String error, String reason) {}
}
