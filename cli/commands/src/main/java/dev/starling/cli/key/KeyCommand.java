package dev.starling.cli.key;

import dev.starling.cli.frame.ActionHelp;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.frame.TextStyle;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.crypto.KeyFormat;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.lines.LineInput;
import dev.starling.internal.store.state.KeyFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling key}. */
@Command(
        header = "Generate, show or convert a peer's private key.",
        description = {
            "generate creates an Ed25519 key and writes it to --out. show prints a key's libp2p peer id (also as a CID), its"
                    + " Stream Relay Protocol id and its public key, but never the private key. convert writes a key in another format.",
            "",
            "FILE is a key file in any supported format, a state folder, or - for stdin. New files are readable only by their"
                    + " owner, and key files that other users can read are refused."
        },
        footer = {
            "  starling key generate --out alice.key",
            "  starling key show alice.key",
            "  starling key show ~/.local/share/starling/alice --json | jq -r .peerId",
            "  starling key convert alice.key --to pem --out alice.pem",
            "  starling key convert alice.pem --to protobuf --raw --out private.key"
        })
public final class KeyCommand extends CliCommand {
    private static final List<ActionHelp> HELP = List.of(
            new ActionHelp(
                    "generate",
                    "--out FILE",
                    "Generate an Ed25519 key and print its peer id. The file is readable only by its owner.",
                    Set.of("--to", "--raw", "--out", "--force")),
            new ActionHelp(
                    "show",
                    "FILE",
                    "Print a key's libp2p peer id (also as a CID), its Stream Relay Protocol id and its public key, but never the"
                            + " private key. FILE is a key in any format, a state folder, or - for stdin.",
                    Set.of("--force")),
            new ActionHelp(
                    "convert",
                    "FILE --to FORMAT --out FILE",
                    "Write a key in another format. The first FILE is a key in any format, a state folder, or - for stdin;"
                            + " the second is readable only by its owner.",
                    Set.of("--to", "--raw", "--out", "--force")));

    /** The command's actions. */
    enum Action {
        GENERATE,
        SHOW,
        CONVERT;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The key file formats. */
    enum Format {
        IDENTITY,
        PEM,
        PROTOBUF;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "ACTION",
            description =
                    "What to do: generate (create a new key), show (print a key's peer id) or convert (write a key in another format).")
    private @Nullable Action action;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FILE",
            description = "The key file to show or to convert, or - to read it from stdin.")
    private @Nullable Path file;

    @Option(
            names = "--to",
            paramLabel = "FORMAT",
            order = 1,
            description =
                    "Format to write: identity (Starling's own, as in a state folder), pem (PKCS #8, as in OpenSSL) or protobuf"
                            + " (libp2p's PrivateKey in base64). Default for generate: identity.")
    private @Nullable Format format;

    @Option(
            names = "--raw",
            order = 2,
            description = "With --to protobuf, write binary instead of base64, as other libp2p implementations do.")
    private boolean raw;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            order = 3,
            description = "File to write the key to. An existing file is overwritten only with --force.")
    private @Nullable Path out;

    @Option(
            names = "--force",
            order = 4,
            description = "Overwrite the --out file, and read FILE even if other users can read it.")
    private boolean force;

    public KeyCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void narrowHelp(CommandSpec whole) {
        ActionHelp.narrow(whole, String.valueOf(action), HELP);
    }

    @Override
    public int run(Console console) {
        if (action == null) {
            throw usage("missing action: specify generate, show or convert");
        }
        if (raw && format != Format.PROTOBUF) {
            throw usage("--raw requires --to protobuf, because only that format has a binary form");
        }
        switch (action) {
            case GENERATE -> generate(console);
            case SHOW -> show(console);
            case CONVERT -> convert(console);
        }
        return ExitCode.DONE;
    }

    private void generate(Console console) {
        if (out == null) {
            throw usage("missing option --out FILE: specify where to write the new key");
        }
        if (file != null) {
            throw usage("'key generate' takes no file argument; to write the key to \"" + file + "\", use --out");
        }
        Identity identity = Identity.generate(new SecureRandom());
        write(identity, format == null ? Format.IDENTITY : format, out);
        report(console, "generated", identity, out);
    }

    private void show(Console console) {
        if (out != null || format != null) {
            throw usage("'key show' does not write a file; leave out --out and --to, or use 'key convert'");
        }
        report(console, "key", read(), null);
    }

    private void convert(Console console) {
        if (format == null) {
            throw usage("missing option --to: specify identity, pem or protobuf");
        }
        if (out == null) {
            throw usage("missing option --out FILE: specify where to write the converted key");
        }
        Identity identity = read();
        write(identity, format, out);
        report(console, "converted", identity, out);
    }

    private Identity read() {
        if (file == null) {
            throw usage("missing argument FILE: specify a key file, or - for stdin");
        }
        if (!file.toString().equals("-")) {
            return KeyFile.read(file, force);
        }
        try {
            return KeyFile.decode(shell().in().readNBytes(LineInput.BYTES_MAX), "stdin");
        } catch (IOException e) {
            throw new CommandFailed("cannot read stdin: " + FileProblems.text(e));
        }
    }

    private void write(Identity identity, Format to, Path target) {
        KeyFormat written = switch (to) {
            case IDENTITY -> KeyFormat.IDENTITY;
            case PEM -> KeyFormat.PEM;
            case PROTOBUF -> raw ? KeyFormat.PROTOBUF_RAW : KeyFormat.PROTOBUF;
        };
        KeyFile.write(target, identity, written, force);
    }

    private static void report(Console console, String event, Identity identity, @Nullable Path written) {
        PeerId id = identity.peerId();
        String cid = id.toCid().toString();
        String publicKey = PublicKey.ed25519(identity.publicKey()).encoded().hex();
        console.result(
                () -> {
                    JsonLine line = JsonLine.event(event)
                            .with("type", "ed25519")
                            .with("peerId", id.toString())
                            .with("cid", cid)
                            .with("srpId", identity.srpId().hex())
                            .with("publicKey", publicKey);
                    return written == null ? line : line.with("file", written.toString());
                },
                () -> {
                    TextStyle paint = console.paint();
                    String text = "peer id     " + paint.strong(id.toString()) + "\n"
                            + "as a CID    " + cid + "\n"
                            + "SRP id      " + identity.srpId().hex() + "\n"
                            + "public key  " + publicKey + paint.faint("  (Ed25519, libp2p protobuf)");
                    return written == null ? text : text + "\nwritten to  " + TerminalText.block(written.toString());
                });
    }
}
