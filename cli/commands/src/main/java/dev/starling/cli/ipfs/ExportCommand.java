package dev.starling.cli.ipfs;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.encoding.Cid;
import dev.starling.ipfs.IpfsPath;
import java.io.BufferedOutputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling ipfs export}. */
@Command(
        header = "Download content as a CAR file.",
        description = {
            "Writes the same CARv1 as 'ipfs dag export'. For local files, use 'starling ipfs add --car'.",
            "",
            "With --json {\"event\":\"exported\",\"cid\",\"path\",\"bytes\"}."
        },
        footer = "  starling ipfs export " + IpfsCommand.EXAMPLE
                + " --output photo.car --bootstrap /dnsaddr/bootstrap.libp2p.io")
public final class ExportCommand extends FetchAction {
    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            order = 1,
            description = "The CAR file to create. Default: stdout.")
    private @Nullable Path output;

    public ExportCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        IpfsPath path = content();
        if (output != null) {
            CarOutput.checkVacant(output);
        } else if (console.json() || shell().outIsTerminal()) {
            throw usage("missing option --output FILE: a CAR file cannot be written to a terminal or as JSON;"
                    + " name a file, or redirect stdout without --json");
        }
        checkFetchOptions();
        try (IpfsSession session = openSession(console)) {
            if (output != null) {
                CarOutput.write(session, path, output, console);
            } else {
                session.await(() -> {
                    OutputStream out = new BufferedOutputStream(shell().out(), 64 << 10);
                    Cid root = session.ipfs().exportCar(path, out);
                    out.flush();
                    return root;
                });
            }
            return ExitCode.DONE;
        }
    }
}
