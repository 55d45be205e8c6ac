package dev.starling.cli.dht;

import dev.starling.cli.frame.ActionsCommand;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Shell;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code starling name}, with the subcommands {@code publish} and {@code resolve}. */
@Command(
        header = "Publish or resolve an IPNS name.",
        synopsisSubcommandLabel = "ACTION",
        description = "An IPNS name is derived from a peer's public key. The holder of the private key"
                + " sets and updates the path that it points to.",
        footer = {
            "  starling name publish /ipfs/bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy --key site.key --bootstrap /dnsaddr/bootstrap.libp2p.io",
            "  starling name resolve k51qzi5uqu5dlvj2baxnqndepeb86cbk3ng7n3i46uzyxzyqj2xjonzllnv0v8 --bootstrap /dnsaddr/bootstrap.libp2p.io"
        })
public final class NameCommand extends ActionsCommand {
    public NameCommand(Shell shell) {
        super(
                shell,
                new Commands(List.of(
                        new Commands.Entry("publish", PublishNameCommand::new),
                        new Commands.Entry("resolve", ResolveNameCommand::new))),
                "missing action: specify publish or resolve");
    }
}
