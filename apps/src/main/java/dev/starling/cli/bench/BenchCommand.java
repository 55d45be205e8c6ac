package dev.starling.cli.bench;

import dev.starling.cli.frame.ActionsCommand;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Shell;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code starling bench}: each protocol's benchmark is a command of its own. */
@Command(
        header = "Measure what a protocol costs on this machine.",
        synopsisSubcommandLabel = "ACTION",
        description = "All traffic stays on loopback. The figures mean something on an idle machine only.",
        footer = "  starling bench srp")
public final class BenchCommand extends ActionsCommand {
    public BenchCommand(Shell shell) {
        super(
                shell,
                new Commands(List.of(new Commands.Entry("srp", SrpBenchCommand::new))),
                "which protocol? There is srp");
    }
}
