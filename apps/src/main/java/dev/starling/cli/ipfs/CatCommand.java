package dev.starling.cli.ipfs;

import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalSafeOutputStream;
import dev.starling.ipfs.IpfsPath;
import java.io.OutputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling ipfs cat}. */
@Command(
        header = "Write a file, or a range of it, to stdout.",
        description = "Fetches only the blocks of the range, and verifies each before it is written.",
        footer = {
            "  starling ipfs cat " + IpfsCommand.EXAMPLE + " --bootstrap /dnsaddr/bootstrap.libp2p.io > photo.jpg",
            "  starling ipfs cat " + IpfsCommand.EXAMPLE + " --offset 1KiB --length 100 --peer /ip4/192.0.2.7/tcp/4001"
        })
public final class CatCommand extends FetchAction {
    @Option(
            names = "--offset",
            paramLabel = "BYTES",
            converter = ByteSize.class,
            order = 1,
            description = "Number of bytes to skip at the start of the file. Default: 0.")
    private long offset;

    @Option(
            names = "--length",
            paramLabel = "BYTES",
            converter = ByteSize.class,
            order = 2,
            description = "Number of bytes to write. Default: the rest of the file.")
    private long length = Long.MAX_VALUE;

    public CatCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        IpfsPath path = content();
        if (console.json()) {
            throw usage("--json cannot be used here, because stdout carries the file; leave out --json, or use"
                    + " 'starling ipfs get'");
        }
        checkFetchOptions();
        try (IpfsSession session = openSession(console)) {
            session.await(() -> {
                OutputStream out = shell().outForRemoteBytes();
                long bytes = session.ipfs().copyRange(path, offset, length, out);
                if (out instanceof TerminalSafeOutputStream terminal) {
                    terminal.end();
                }
                out.flush();
                return bytes;
            });
            return ExitCode.DONE;
        }
    }
}
