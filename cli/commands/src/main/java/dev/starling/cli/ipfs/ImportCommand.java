package dev.starling.cli.ipfs;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.transfer.Destination;
import dev.starling.cli.transfer.Spool;
import dev.starling.encoding.Cid;
import dev.starling.internal.ipfs.disk.IpfsDisk;
import dev.starling.ipfs.IpfsPath;
import dev.starling.ipfs.Source;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling ipfs import}. */
@Command(
        header = "Verify a CAR file, and serve or unpack it.",
        description = {
            "Checks every block and that the content is complete. It then announces and serves the file in place until Ctrl-C, like 'add'.",
            "",
            "With --json {\"event\":\"added\",\"cid\"} for each root, then the events of 'add' or 'get'."
        },
        footer = {
            "  starling ipfs import site.car --bootstrap /dnsaddr/bootstrap.libp2p.io",
            "  starling ipfs import site.car --output site"
        })
public final class ImportCommand extends IpfsAction {
    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "The CAR file (an IPFS archive, version 1 or 2) to import, or - for stdin.")
    private @Nullable Path file;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "PATH",
            order = 1,
            description = "Unpack the content as PATH, or inside it if it is a folder, and exit instead of serving it.")
    private @Nullable String output;

    @Mixin
    private final NetworkOptions network = new NetworkOptions();

    @Mixin
    private final LimitOptions limits = new LimitOptions();

    public ImportCommand(Shell shell) {
        super(shell, /* fetches= */ false);
    }

    @Override
    public void checkValues() {
        if (output == null) {
            network.settings.check(this);
        }
    }

    @Override
    public int run(Console console) {
        if (file == null) {
            throw usage("missing argument FILE: specify a CAR file, or - for stdin");
        }
        checkValues();
        Destination destination = output == null ? null : Destination.of(shell(), output, this::usage);
        if (destination == null) {
            network.check(this);
        }
        try (Spool spool = Spool.isPipe(file) ? new Spool(shell()) : null) {
            Source.File car = spool == null
                    ? IpfsDisk.file(file)
                    : new Piped(
                            file.toString().equals("-") ? "stdin" : file.toString(), IpfsDisk.file(spool.fill(file)));
            return importCar(car, destination, console);
        }
    }

    /** The temporary copy of a pipe's data, which messages call by the pipe's name. */
    private record Piped(String name, Source.File copy) implements Source.File {
        @Override
        public long bytes() {
            return copy.bytes();
        }

        @Override
        public void read(long offset, ByteBuffer into) {
            copy.read(offset, into);
        }
    }

    private int importCar(Source.File car, @Nullable Destination destination, Console console) {
        try (IpfsSession session = destination == null
                ? IpfsSession.forServing(this, console, network, limits.chosen())
                : IpfsSession.offline(this, console, limits.chosen())) {
            List<Cid> roots = session.await(() -> session.ipfs().importCar(car));
            roots.forEach(root -> console.result(
                    () -> new AddContentCommand.AddedEvent(root.toString()),
                    () -> "added " + console.paint().strong(root.toString())));
            if (destination == null) {
                session.serve(roots);
                return ExitCode.DONE;
            }
            if (roots.size() > 1 && !destination.folder()) {
                throw new CommandFailed("the CAR file has " + roots.size()
                        + " roots; end --output with a slash to unpack them into a folder");
            }
            int exitCode = ExitCode.DONE;
            for (Cid root : roots) {
                Path target = ContentDownload.target(destination, IpfsPath.of(root));
                exitCode =
                        Math.max(exitCode, ContentDownload.run(shell(), console, session, IpfsPath.of(root), target));
            }
            return exitCode;
        }
    }
}
