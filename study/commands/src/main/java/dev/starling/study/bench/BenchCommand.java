package dev.starling.study.bench;

import dev.starling.cli.frame.ActionsCommand;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Shell;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code starling bench}, with one subcommand for each protocol. */
@Command(
        header = "Benchmark a protocol on this machine.",
        synopsisSubcommandLabel = "ACTION",
        description = "All traffic stays on loopback. The results are meaningful only on an idle machine.",
        footer = "  starling bench srp")
public final class BenchCommand extends ActionsCommand {
    public BenchCommand(Shell shell) {
        super(
                shell,
                new Commands(List.of(new Commands.Entry("srp", SrpBenchCommand::new))),
                "missing protocol: specify srp");
    }
}
