package dev.starling.cli.ipfs;

import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalSafeOutputStream;
import dev.starling.ipfs.IpfsPath;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling ipfs cat}. */
@Command(
        header = "Write a file, or a range of it, to stdout.",
        description = "Fetches only the blocks of the range, and verifies each before it is written.",
        footer = {
            "  starling ipfs cat " + IpfsCommand.EXAMPLE + " --bootstrap /dnsaddr/bootstrap.libp2p.io > photo.jpg",
            "  starling ipfs cat " + IpfsCommand.EXAMPLE + " --offset 1KiB --length 100 --peer /ip4/192.0.2.7/tcp/4001"
        })
public final class CatCommand extends IpfsAction {
    @Parameters(
            arity = "0..1",
            paramLabel = "CONTENT",
            converter = ContentPath.class,
            description = ContentPath.DESCRIPTION)
    private @Nullable IpfsPath content;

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

    @Mixin
    private final FetchOptions fetch = new FetchOptions();

    public CatCommand(Shell shell) {
        super(shell, /* fetches= */ true);
    }

    @Override
    public int run(Console console) {
        IpfsPath path = ContentPath.required(content, this);
        if (console.json()) {
            throw usage("--json cannot be used here, because stdout carries the file; leave out --json, or use"
                    + " 'starling ipfs get'");
        }
        fetch.check(this);
        try (IpfsSession session = IpfsSession.forFetching(this, console, fetch, /* lasting= */ false)) {
            session.await(() -> {
                OutputStream out =
                        shell().outIsTerminal() ? new TerminalSafeOutputStream(shell().out()) : shell().out();
                long bytes = session.ipfs().copy(path, offset, length, out);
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
