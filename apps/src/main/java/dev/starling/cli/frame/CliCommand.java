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

/** A command: its options, by annotations, and what it does. */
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
     * Does it.
     *
     * @return the exit code
     * @throws CommandFailed when it cannot be done
     * @throws ParameterException when options do not fit together; see {@link #usage}
     */
    public abstract int run(Console console);

    /** The commands below this one, which the word behind its name picks from. Most commands have none. */
    public Commands parts() {
        return Commands.NONE;
    }

    /** The arguments of a command with parts, where an old way to say something has another meaning to picocli. */
    public List<String> respelled(List<String> arguments) {
        return arguments;
    }

    /** Leaves out of the help what the words of the command line have ruled out already. */
    public void narrow(CommandSpec whole) {}

    public final Shell shell() {
        return shell;
    }

    /** Whether every command has this option. */
    protected static boolean isCommon(OptionSpec option) {
        return CommonOptions.has(option);
    }

    public final CommonOptions common() {
        return common;
    }

    /** The last word of what it is called by. */
    protected final String commandName() {
        return model().name().substring(model().name().lastIndexOf(' ') + 1);
    }

    /** The longest names of the options that were given. */
    public final List<String> given() {
        return model().commandLine().getParseResult().matchedOptions().stream()
                .map(OptionSpec::longestName)
                .toList();
    }

    /** The options that were given, each in one word, but for those with these longest names. */
    protected final List<String> givenWords(Set<String> without) {
        return model().commandLine().getParseResult().matchedOptions().stream()
                .filter(option -> !without.contains(option.longestName()) && !isCommon(option))
                .flatMap(option -> option.arity().max() == 0
                        ? Stream.of(option.longestName())
                        : option.originalStringValues().stream().map(value -> option.longestName() + "=" + value))
                .toList();
    }

    private CommandSpec model() {
        if (spec == null) {
            throw new IllegalStateException("picocli has not made this command's model");
        }
        return spec;
    }

    /** An error in the command line. */
    public final ParameterException usage(String problem) {
        return new ParameterException(model().commandLine(), problem);
    }
}
