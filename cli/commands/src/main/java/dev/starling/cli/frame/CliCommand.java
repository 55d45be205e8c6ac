package dev.starling.cli.frame;

import dev.starling.cli.profile.Configuration;
import dev.starling.cli.profile.Strictness;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongFunction;
import java.util.function.Supplier;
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

    private Configuration configuration = Configuration.NONE;
    private Supplier<CliCommand> rereader = () -> this;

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

    /**
     * Validates the options' values beyond their syntax and their {@link Range}, and throws like {@link #run}. {@code starling config} calls this without the
     * command's arguments, so it must neither require them nor change anything outside this object.
     */
    public void checkValues() {}

    /** Returns which mistakes in the configuration file stop this command. */
    public Strictness strictness() {
        return Strictness.USED_SETTINGS;
    }

    /** Returns the subcommands. Most commands have none. */
    public Commands subcommands() {
        return Commands.NONE;
    }

    /** Returns whether a command with subcommands also works without one, with options of its own. */
    public boolean hasDefaultAction() {
        return false;
    }

    /** Rewrites legacy spellings that picocli would misread, before a subcommand is selected. */
    public List<String> rewriteLegacyArguments(List<String> arguments) {
        return arguments;
    }

    /** Removes from the help whatever does not apply to the given arguments. */
    public void narrowHelp(CommandSpec whole) {}

    /** Returns the descriptions, by option name, that replace those of shared options which behave differently in this command. */
    public Map<String, String> optionDescriptions() {
        return Map.of();
    }

    /** Returns the number of lines to which {@code --help} is shortened, if this command has a limit of its own. */
    public OptionalInt helpLinesMax() {
        return OptionalInt.empty();
    }

    public final Shell shell() {
        return shell;
    }

    /** Returns whether every command has this option. */
    public static boolean isCommon(OptionSpec option) {
        return CommonOptions.has(option);
    }

    public final CommonOptions common() {
        return common;
    }

    /** Sets the configuration that has been applied to the options, and the means to apply it again. */
    public final void configured(Configuration applied, Supplier<CliCommand> again) {
        configuration = applied;
        rereader = again;
    }

    /** Throws a usage error if an option's value is outside its {@link Range}. */
    public final void checkRanges() {
        model().commandLine().getParseResult().matchedOptions().forEach(this::checkRange);
    }

    private void checkRange(OptionSpec option) {
        Range range = option.userObject() instanceof Field field ? field.getAnnotation(Range.class) : null;
        if (range != null
                && option.getValue() instanceof Number value
                && (value.doubleValue() < range.min() || value.doubleValue() > range.max())) {
            boolean bytes = Arrays.stream(option.converters()).anyMatch(ByteSize.class::isInstance);
            LongFunction<String> text = bytes ? ByteSize::text : Long::toString;
            String bounds = range.max() == Long.MAX_VALUE
                    ? "at least " + text.apply(range.min())
                    : "from " + text.apply(range.min()) + " to " + text.apply(range.max());
            throw usage(option.longestName() + " must be " + bounds + ", not " + value + (bytes ? " bytes" : ""));
        }
    }

    public final Configuration configuration() {
        return configuration;
    }

    /** Returns the configuration file that is in use. */
    public final Optional<Path> configurationFile() {
        return configuration.file();
    }

    /**
     * Returns a new instance of this command, with the same flags and environment and the file's current content.
     *
     * @throws CommandFailed if the file has a mistake that stops this command
     */
    public final CliCommand reread() {
        return rereader.get();
    }

    /** Returns the values of a repeatable option that have the given type. The command need not have the option. */
    public final <T> List<T> valuesOf(String option, Class<T> type) {
        OptionSpec known = model().findOption(option);
        return known != null && known.getValue() instanceof List<?> values
                ? values.stream().filter(type::isInstance).map(type::cast).toList()
                : List.of();
    }

    /** Returns whether a switch is on. The command need not have the option. */
    public final boolean isOn(String option) {
        OptionSpec known = model().findOption(option);
        return known != null && known.getValue() instanceof Boolean on && on;
    }

    /** Returns the file that the command line or the environment names for the configuration, whether it exists or not. */
    public final Optional<Path> namedConfigurationFile() {
        String variable = shell.variable("STARLING_CONFIG");
        return Optional.ofNullable(common.config)
                .or(() -> variable.isEmpty() ? Optional.empty() : Optional.of(shell.path(variable)));
    }

    /** Returns the command's name as it is typed, such as {@code starling torrent get}. */
    public final String fullName() {
        return model().name();
    }

    /** Returns the last word of the command's name. */
    protected final String commandName() {
        return model().name().substring(model().name().lastIndexOf(' ') + 1);
    }

    /** Returns the longest names of the options that were given, without those that are configured for all commands. */
    public final List<String> given() {
        return model().commandLine().getParseResult().matchedOptions().stream()
                .map(OptionSpec::longestName)
                .filter(name -> !configuration.providesForAllCommands(name))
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

    /** Returns the advice for an unexpected argument, if the command can tell what the user has meant. */
    public Optional<String> adviceForExtraArgument() {
        return Optional.empty();
    }

    /** Returns the advice for an option that only the default action of this action's command has. */
    public String adviceForForeignOption() {
        return "leave it out";
    }
}
