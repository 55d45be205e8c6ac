package dev.starling.cli.frame;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The base class of all commands. Subclasses declare their options with picocli annotations. */
public abstract class CliCommand {
    private final Shell shell;

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Spec
    private @Nullable CommandSpec spec;

    public CliCommand(Shell shell) {
        this.shell = shell;
    }

    /**
     * Runs the command.
     *
     * @return the exit code
     * @throws CommandFailed if the command fails
     * @throws ParameterException if the options are inconsistent; see {@link #usage}
     */
    public abstract int run(Console console);

    /** Returns the subcommands. Most commands have none. */
    public Commands subcommands() {
        return Commands.NONE;
    }

    /** Rewrites legacy spellings that picocli would misread, before a subcommand is selected. */
    public List<String> rewriteLegacyArguments(List<String> arguments) {
        return arguments;
    }

    /** Removes from the help whatever does not apply to the given arguments. */
    public void narrowHelp(CommandSpec whole) {}

    public final Shell shell() {
        return shell;
    }

    /** Returns whether every command has this option. */
    protected static boolean isCommon(OptionSpec option) {
        return CommonOptions.has(option);
    }

    public final CommonOptions common() {
        return common;
    }

    /** Returns the last word of the command's name. */
    protected final String commandName() {
        return model().name().substring(model().name().lastIndexOf(' ') + 1);
    }

    /** Returns the longest names of the options that were given. */
    public final List<String> given() {
        return model().commandLine().getParseResult().matchedOptions().stream()
                .map(OptionSpec::longestName)
                .toList();
    }

    /** Returns the given options as one argument each, except the common ones and those named in {@code without}. */
    protected final List<String> givenWords(Set<String> without) {
        return model().commandLine().getParseResult().matchedOptions().stream()
                .filter(option -> !without.contains(option.longestName()) && !isCommon(option))
                .flatMap(option -> option.arity().max() == 0
                        ? Stream.of(option.longestName())
                        : option.originalStringValues().stream().map(value -> option.longestName() + "=" + value))
                .toList();
    }

    final CommandSpec model() {
        if (spec == null) {
            throw new IllegalStateException("picocli has not made this command's model");
        }
        return spec;
    }

    /** Creates a usage error, which leads to exit code 2. */
    public final ParameterException usage(String problem) {
        return new ParameterException(model().commandLine(), problem);
    }
}
