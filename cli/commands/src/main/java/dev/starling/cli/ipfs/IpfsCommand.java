package dev.starling.cli.ipfs;

import dev.starling.cli.frame.ActionsCommand;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Shell;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code starling ipfs}. */
@Command(
        header = "Add, serve and fetch IPFS content by its CID.",
        synopsisSubcommandLabel = "ACTION",
        description =
                "Exchanges files and folders with Kubo, Helia and other IPFS nodes, without a daemon. Every block is verified"
                        + " against its CID. Content is public: any peer that knows the CID can fetch it.",
        footer = {
            "  starling ipfs add site --bootstrap /dnsaddr/bootstrap.libp2p.io",
            "  starling ipfs get " + IpfsCommand.EXAMPLE + " --bootstrap /dnsaddr/bootstrap.libp2p.io",
            "  starling ipfs gateway --bootstrap /dnsaddr/bootstrap.libp2p.io"
        })
public final class IpfsCommand extends ActionsCommand {
    static final String EXAMPLE = "bafybeigdyrzt5sfp7udm7hu76uh7y26nf3efuylqabf3oclgtqy55fbzdi";

    public IpfsCommand(Shell shell) {
        super(
                shell,
                new Commands(List.of(
                        new Commands.Entry("add", AddContentCommand::new),
                        new Commands.Entry("get", GetContentCommand::new),
                        new Commands.Entry("cat", CatCommand::new),
                        new Commands.Entry("ls", ListCommand::new),
                        new Commands.Entry("export", ExportCommand::new),
                        new Commands.Entry("import", ImportCommand::new),
                        new Commands.Entry("gateway", GatewayCommand::new),
                        new Commands.Entry("check", CheckCommand::new))),
                "missing action: specify add, get, cat, ls, export, import, gateway or check");
    }
}
