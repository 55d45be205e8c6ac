package dev.starling.cli.key;

import dev.starling.cli.frame.ActionsCommand;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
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
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling key}. */
@Command(
        header = "Generate, show or convert a peer's private key.",
        synopsisSubcommandLabel = "ACTION",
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
public final class KeyCommand extends ActionsCommand {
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

    public KeyCommand(Shell shell) {
        super(
                shell,
                new Commands(List.of(
                        new Commands.Entry("generate", Generate::new),
                        new Commands.Entry("show", Show::new),
                        new Commands.Entry("convert", Convert::new))),
                "missing action: specify generate, show or convert");
    }

    /** An action that reads or writes a key. */
    abstract static class Action extends CliCommand {
        @Option(
                names = "--force",
                order = 4,
                description = "Overwrite the --out file, and read FILE even if other users can read it.")
        boolean force;

        Action(Shell shell) {
            super(shell);
        }

        final Identity read(@Nullable Path file) {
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
    }

    /** An action that writes a key. */
    abstract static class WritingAction extends Action {
        @Option(
                names = "--to",
                paramLabel = "FORMAT",
                order = 1,
                description =
                        "Format to write: identity (Starling's own, as in a state folder), pem (PKCS #8, as in OpenSSL) or protobuf"
                                + " (libp2p's PrivateKey in base64). Default for generate: identity.")
        @Nullable
        Format format;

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

        WritingAction(Shell shell) {
            super(shell);
        }

        /** Writes a key and reports it. The options are checked before the key is obtained. */
        final int write(Console console, String event, Format to, Supplier<Identity> source) {
            if (raw && to != Format.PROTOBUF) {
                throw usage("--raw requires --to protobuf, because only that format has a binary form");
            }
            Path target = out;
            if (target == null) {
                throw usage("missing option --out FILE: specify where to write the key");
            }
            KeyFormat written = switch (to) {
                case IDENTITY -> KeyFormat.IDENTITY;
                case PEM -> KeyFormat.PEM;
                case PROTOBUF -> raw ? KeyFormat.PROTOBUF_RAW : KeyFormat.PROTOBUF;
            };
            Identity identity = source.get();
            KeyFile.write(target, identity, written, force);
            report(console, event, identity, target);
            return ExitCode.DONE;
        }
    }

    @Command(
            header = "Generate an Ed25519 key and print its peer id.",
            description = "The file is readable only by its owner.",
            footer = {"  starling key generate --out alice.key"})
    static final class Generate extends WritingAction {
        Generate(Shell shell) {
            super(shell);
        }

        @Override
        public Optional<String> adviceForExtraArgument() {
            return Optional.of("name the new key's file with --out");
        }

        @Override
        public int run(Console console) {
            return write(
                    console,
                    "generated",
                    format == null ? Format.IDENTITY : format,
                    () -> Identity.generate(new SecureRandom()));
        }
    }

    @Command(
            header = "Print a key's peer id and public key.",
            description =
                    "Prints the libp2p peer id (also as a CID), the Stream Relay Protocol id and the public key, but never the private key.",
            footer = {
                "  starling key show alice.key",
                "  starling key show ~/.local/share/starling/alice --json | jq -r .peerId"
            })
    static final class Show extends Action {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "FILE",
                description = "A key file in any supported format, a state folder, or - for stdin.")
        private @Nullable Path file;

        Show(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            report(console, "key", read(file), null);
            return ExitCode.DONE;
        }
    }

    @Command(
            header = "Write a key in another format.",
            description = "The new file is readable only by its owner.",
            footer = {
                "  starling key convert alice.key --to pem --out alice.pem",
                "  starling key convert alice.pem --to protobuf --raw --out private.key"
            })
    static final class Convert extends WritingAction {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "FILE",
                description = "A key file in any supported format, a state folder, or - for stdin.")
        private @Nullable Path file;

        Convert(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            if (format == null) {
                throw usage("missing option --to: specify identity, pem or protobuf");
            }
            return write(console, "converted", format, () -> read(file));
        }
    }

    private static void report(Console console, String event, Identity identity, @Nullable Path written) {
        PeerId id = identity.peerId();
        String cid = id.toCid().toString();
        String publicKey = PublicKey.ed25519(identity.publicKey()).encoded().hex();
        console.result(
                () -> new KeyEvent(
                        event,
                        "ed25519",
                        id.toString(),
                        cid,
                        identity.srpId().hex(),
                        publicKey,
                        Optional.ofNullable(written).map(Path::toString)),
                () -> {
                    TextStyle paint = console.paint();
                    String text = "peer id     " + paint.strong(id.toString()) + "\n"
                            + "as a CID    " + cid + "\n"
                            + "SRP id      " + identity.srpId().hex() + "\n"
                            + "public key  " + publicKey + paint.faint("  (Ed25519, libp2p protobuf)");
                    return written == null ? text : text + "\nwritten to  " + TerminalText.block(written.toString());
                });
    }

    record KeyEvent(
            String event, String type, String peerId, String cid, String srpId, String publicKey, Optional<String> file)
            implements JsonEvent {}
}
