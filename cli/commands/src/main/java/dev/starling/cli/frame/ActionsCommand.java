package dev.starling.cli.frame;

import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Parameters;

/** A command that only groups subcommands. */
public abstract class ActionsCommand extends CliCommand {
    private final Commands actions;
    private final String missingActionMessage;

    @Parameters(index = "0", arity = "0..1", paramLabel = "ACTION", description = "The action to run.")
    private String action = "";

    /**
     * Creates the command.
     *
     * @param missingActionMessage the error message for a missing action
     */
    public ActionsCommand(Shell shell, Commands actions, String missingActionMessage) {
        super(shell);
        this.actions = actions;
        this.missingActionMessage = missingActionMessage;
    }

    @Override
    public final Commands subcommands() {
        return actions;
    }

    /** Reports a missing or unknown action. It is not called otherwise. */
    @Override
    public final int run(Console console) {
        throw usage(
                action.isEmpty()
                        ? missingActionMessage
                        : "there is no action \"" + action + "\"" + actions.suggestionFor(action));
    }

    /** Removes the actions' options, which their own help pages describe. */
    @Override
    public final void narrowHelp(CommandSpec whole) {
        for (OptionSpec option : List.copyOf(whole.options())) {
            if (!isCommon(option)) {
                whole.remove(option);
            }
        }
        for (PositionalParamSpec argument : List.copyOf(whole.positionalParameters())) {
            whole.remove(argument);
        }
        whole.usageMessage().customSynopsis(whole.qualifiedName() + " ACTION [OPTIONS]");
        whole.usageMessage().commandListHeading("%n@|bold Actions:|@%n");
    }
}
