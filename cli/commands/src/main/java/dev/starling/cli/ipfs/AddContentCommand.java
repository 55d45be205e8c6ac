package dev.starling.cli.ipfs;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.transfer.Spool;
import dev.starling.encoding.Cid;
import dev.starling.internal.ipfs.disk.IpfsDisk;
import dev.starling.ipfs.ImportProfile;
import dev.starling.ipfs.IpfsPath;
import dev.starling.ipfs.Source;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code starling ipfs add}. */
@Command(
        header = "Add a file or folder, and serve it until Ctrl-C.",
        description = {
            "Prints the CID, announces it in the DHT, and serves the files in place. The changed parts of a file are no"
                    + " longer served.",
            "",
            "With --json {\"event\":\"added\",\"cid\"}, {\"event\":\"listening\",\"peerId\",\"addrs\"} and"
                    + " {\"event\":\"provided\",\"cid\",\"holders\"}."
        },
        footer = {
            "  starling ipfs add site --bootstrap /dnsaddr/bootstrap.libp2p.io",
            "  starling ipfs add film.mp4 --no-dht --listen /ip4/0.0.0.0/tcp/4001",
            "  starling ipfs add site --only-hash --profile unixfs-v0-2015"
        })
public final class AddContentCommand extends IpfsAction {
    @Parameters(
            arity = "0..1",
            paramLabel = "PATH",
            description = "The file or folder to add. - (stdin) or a pipe is added as a file.")
    private @Nullable Path path;

    @Option(
            names = "--only-hash",
            order = 1,
            description = "Only compute and print the CID, without serving the content.")
    private boolean onlyHash;

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            converter = ProfileName.class,
            order = 2,
            description =
                    "How files are split into blocks, which determines the CID: unixfs-v1-2025 (the default), or unixfs-v0-2015, which gives Kubo's default CIDs (Qm…).")
    private @Nullable ImportProfile profile;

    @Option(
            names = {"-r", "--recursive"},
            hidden = true,
            description = "Has no effect, because folders are always added with their content. Kubo requires it.")
    boolean recursive;

    @Option(names = "--hidden", order = 3, description = "Include files and folders whose names begin with a dot.")
    private boolean hidden;

    @Option(
            names = "--car",
            paramLabel = "FILE",
            order = 4,
            description = "Write the content to a CAR file (an IPFS archive) and exit.")
    private @Nullable Path car;

    @Mixin
    private final NetworkOptions network = new NetworkOptions();

    public AddContentCommand(Shell shell) {
        super(shell, /* fetches= */ false);
    }

    @Override
    public void checkValues() {
        checkOutput();
        network.settings.check(this);
    }

    private void checkOutput() {
        if (onlyHash && car != null) {
            throw usage("--only-hash and --car exclude each other; --car prints the CID too, so leave out --only-hash");
        }
    }

    @Override
    public int run(Console console) {
        if (path == null) {
            throw usage("missing argument PATH: specify a file, a folder, or - for stdin");
        }
        checkOutput();
        boolean serves = !onlyHash && car == null;
        if (serves) {
            network.check(this);
        } else if (car != null) {
            CarOutput.checkVacant(car);
        }
        try (Spool spool = Spool.isPipe(path) ? new Spool(shell()) : null) {
            return add(spool == null ? path : spool.fill(path), serves, console);
        }
    }

    private int add(Path content, boolean serves, Console console) {
        AtomicInteger leftOut = new AtomicInteger();
        Source source = IpfsDisk.source(content, entry -> {
            leftOut.addAndGet(hidden ? 0 : 1);
            return hidden;
        });
        if (source instanceof Source.Symlink) {
            console.note(content
                    + " is a symbolic link, so only the link is added; for its content, give the path of its target");
        }
        ImportProfile chosen = profile == null ? ImportProfile.UNIXFS_V1_2025 : profile;
        try (IpfsSession session = serves
                ? IpfsSession.forServing(this, console, network, LimitOptions.OWN_FILES)
                : IpfsSession.offline(this, console, LimitOptions.OWN_FILES)) {
            Cid root = session.await(() -> onlyHash
                    ? session.ipfs().computeCid(source, chosen)
                    : session.ipfs().add(source, chosen));
            if (leftOut.get() > 0) {
                console.note((leftOut.get() == 1 ? "1 hidden entry is" : leftOut + " hidden entries are")
                        + " left out; --hidden includes them");
            }
            console.result(
                    () -> new AddedEvent(root.toString()),
                    () -> onlyHash
                            ? root.toString()
                            : "added " + console.paint().strong(root.toString()));
            if (car != null) {
                CarOutput.write(session, IpfsPath.of(root), car, console);
            } else if (serves) {
                session.serve(List.of(root));
            }
            return ExitCode.DONE;
        }
    }

    /** Parses the name of an import profile. */
    static final class ProfileName implements ITypeConverter<ImportProfile> {
        ProfileName() {}

        @Override
        public ImportProfile convert(String text) {
            return Arrays.stream(ImportProfile.values())
                    .filter(profile -> profile.toString().equals(text))
                    .findFirst()
                    .orElseThrow(() -> new TypeConversionException(
                            "\"" + text + "\" is not a profile; use unixfs-v1-2025 or unixfs-v0-2015"));
        }
    }

    record AddedEvent(String cid) implements JsonEvent {}
}
