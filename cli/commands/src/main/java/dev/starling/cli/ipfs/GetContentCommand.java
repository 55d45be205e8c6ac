package dev.starling.cli.ipfs;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.transfer.Destination;
import dev.starling.ipfs.IpfsPath;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling ipfs get}. */
@Command(
        header = "Download a file or folder.",
        description = {
            "Fetches from several providers at once. Run the same command again to resume. Links that lead out of the folder are left out,"
                    + " with exit code 1.",
            "",
            "With --json {\"event\":\"received\",\"cid\",\"path\",\"bytes\",\"files\",\"keptBytes\",\"leftOut\"}."
        },
        footer = {
            "  starling ipfs get " + IpfsCommand.EXAMPLE + " --bootstrap /dnsaddr/bootstrap.libp2p.io",
            "  starling ipfs get ipfs://" + IpfsCommand.EXAMPLE + " --output photo.jpg --peer /ip4/192.0.2.7/tcp/4001"
        })
public final class GetContentCommand extends FetchAction {
    @Option(
            names = {"-o", "--output"},
            paramLabel = "PATH",
            order = 1,
            description = "Save as PATH, or inside it if it is a folder. Default: current folder.")
    private @Nullable String output;

    public GetContentCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        if ("-".equals(output)) {
            throw usage("--output takes a file or a folder, not \"-\"; 'starling ipfs cat' writes a file to stdout");
        }
        super.checkValues();
    }

    @Override
    public int run(Console console) {
        IpfsPath path = content();
        checkValues();
        checkFetchOptions();
        Path target = ContentDownload.target(Destination.of(shell(), output, this::usage), path);
        if (output != null && !output.endsWith("/") && Files.isDirectory(shell().path(output))) {
            console.note(output + " is an existing folder, so its files stay as they are, and the content is saved as "
                    + target);
        }
        try (IpfsSession session = openSession(console)) {
            return ContentDownload.run(shell(), console, session, path, target);
        }
    }
}
