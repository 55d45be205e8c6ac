package dev.starling.cli;

import dev.starling.cli.address.NamedBootstrapPeers;
import dev.starling.cli.frame.BuildInfo;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.CommonOptions;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.FailedEvent;
import dev.starling.cli.frame.Output;
import dev.starling.cli.frame.PathConverter;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.Suggestions;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.profile.Configuration;
import dev.starling.internal.core.text.SettingHint;
import dev.starling.internal.host.http.UrlText;
import dev.starling.peer.PeerException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Runs a command line and returns its exit code. The command is selected by name before picocli parses anything, and
 * only its model is built, because picocli inspects every command by reflection.
 */
final class CommandDispatcher {
    private static final Set<String> VERSION = Set.of("--version", "-V");

    private static final Set<String> HELP = Set.of("--help", "-h");

    private final Shell shell;
    private String commandName = CommandModel.PROGRAM;
    private Set<String> optionNames = Set.of();
    private boolean json;
    private Configuration configuration = Configuration.NONE;
    /** Whether {@code starling help} was used, which prints the unabridged help. */
    private boolean fullHelp;

    CommandDispatcher(Shell shell) {
        this.shell = shell;
    }

    /** Runs the command that {@code arguments} name and returns its exit code. Never throws. */
    int run(List<String> arguments) {
        // --json also applies if parsing fails. Arguments after "--" are not options.
        int texts = arguments.indexOf("--");
        json = arguments.subList(0, texts < 0 ? arguments.size() : texts).contains("--json");
        try {
            return dispatch(arguments);
        } catch (ParameterException e) {
            return usageProblem(e, arguments);
        } catch (Output.Closed quietly) {
            return ExitCode.DONE;
        } catch (StopSignal.Stopped stopped) {
            return stopped.exitCode();
        } catch (CommandFailed e) {
            failure(String.valueOf(e.getMessage()));
            return e.exitCode();
        } catch (PeerException e) {
            return failure(String.valueOf(e.getMessage()));
        } catch (OutOfMemoryError tooMuch) {
            return failure(
                    "out of memory: the heap limit is " + (Runtime.getRuntime().maxMemory() >> 20)
                            + " MiB; reduce the workload, or raise the limit with STARLING_JAVA_OPTS=-Xmx8g");
        } catch (RuntimeException | Error defect) {
            return defect(defect);
        }
    }

    private int dispatch(List<String> arguments) {
        int at = 0;
        while (at < arguments.size() && arguments.get(at).startsWith("-")) {
            at += Set.of("--color", "--config").contains(arguments.get(at)) ? 2 : 1;
        }
        if (at >= arguments.size()) {
            return withoutCommand(arguments);
        }
        String name = arguments.get(at);
        List<String> others = new ArrayList<>(arguments);
        others.remove(at);
        if (name.equals("help")) {
            others.removeIf(other -> other.equals("help") || HELP.contains(other));
            others.add("--help");
            fullHelp = true;
            return others.size() == 1 ? withoutCommand(others) : dispatch(others);
        }
        Commands.Entry entry = CommandTable.COMMANDS.find(name);
        if (entry == null) {
            throw new ParameterException(
                    CommandModel.root(shell),
                    "there is no command \"" + name + "\""
                            + SubjectIndex.adviceFor(name)
                                    .map(advice -> "; " + advice)
                                    .orElseGet(() -> CommandTable.COMMANDS.suggestionFor(name)));
        }
        String called = CommandModel.PROGRAM + " " + entry.name();
        CliCommand command = entry.make().apply(shell);
        return command.subcommands().entries().isEmpty()
                ? execute(CommandModel.of(called, command, shell), others)
                : runSubcommand(new SubcommandSelector(called, command, shell), others);
    }

    private int runSubcommand(SubcommandSelector parts, List<String> arguments) {
        SubcommandSelector.Chosen chosen = parts.choose(arguments);
        try {
            return execute(chosen.line(), chosen.arguments());
        } catch (UnmatchedArgumentException e) {
            throw parts.explained(e);
        }
    }

    private int withoutCommand(List<String> options) {
        if (options.stream().anyMatch(VERSION::contains) && options.size() == (options.contains("--json") ? 2 : 1)) {
            // Scripts call this most often, and it needs no model.
            return version(options.contains("--json"));
        }
        return execute(fullHelp ? CommandModel.overview(shell) : CommandModel.shortOverview(shell), options);
    }

    private int execute(CommandLine line, List<String> given) {
        List<String> arguments = NamedBootstrapPeers.expand(line.getCommandSpec(), given, shell.environment());
        PathConverter.refuseDashes(line, parsed(line, arguments));
        CommonOptions common = CommandModel.common(line);
        if (line.isUsageHelpRequested()) {
            return help(line, common.color.on(shell, shell.outIsTerminal()));
        }
        if (line.isVersionHelpRequested()) {
            return version(common.json);
        }
        commandName = line.getCommandName();
        optionNames = line.getCommandSpec().optionsMap().keySet();
        Console console = new Console(shell, commandName, common.json, common.color, optionNames);
        CliCommand command = line.getCommand();
        if (!(command instanceof RootCommand)) {
            try {
                configuration = configure(line, arguments, /* reload= */ false, console::note)
                        .configuration();
            } catch (CommandFailed | PeerException e) {
                // Like a wrong flag, a wrong setting is not cured by running the command again.
                failure(String.valueOf(e.getMessage()));
                return ExitCode.USAGE;
            }
        }
        command.checkRanges();
        try {
            return command.run(console);
        } finally {
            shell.statusLine().erase();
            console.out().flushLast();
        }
    }

    /** Applies the environment and the configuration file to a command whose flags have been parsed. */
    private CliCommand configure(CommandLine line, List<String> arguments, boolean reload, Consumer<String> warnings) {
        CliCommand command = line.getCommand();
        command.configured(new ConfigurationLoader(shell, line).apply(arguments, reload, warnings), () -> {
            CommandLine again = CommandModel.again(line, shell);
            try {
                parsed(again, arguments);
                CliCommand next = configure(again, arguments, /* reload= */ true, warnings);
                next.checkRanges();
                return next;
            } catch (PeerException e) {
                throw new CommandFailed(String.valueOf(e.getMessage()));
            }
        });
        return command;
    }

    private static ParseResult parsed(CommandLine line, List<String> arguments) {
        try {
            return line.parseArgs(arguments.toArray(String[]::new));
        } catch (ParameterException e) {
            // picocli treats a mistyped option and its value as operands, and may report the value instead.
            throw Suggestions.mistyped(line.getCommandSpec(), arguments)
                    .<ParameterException>map(option -> new UnmatchedArgumentException(line, List.of(option)))
                    .orElse(e);
        }
    }

    private int help(CommandLine line, boolean colored) {
        CliCommand command = line.getCommand();
        command.narrowHelp(line.getCommandSpec());
        ShortHelp help = new ShortHelp(line, colored ? Ansi.ON : Ansi.OFF);
        // The overview has a separate model for its short form.
        print(fullHelp || command instanceof RootCommand ? help.full() : help.shortened());
        return ExitCode.DONE;
    }

    private int version(boolean json) {
        BuildInfo build = BuildInfo.load();
        print(json ? build.json().toJson() : String.join("\n", build.lines()));
        return ExitCode.DONE;
    }

    private void print(String text) {
        new Output(shell.out()).lineNow(text);
    }

    private int usageProblem(ParameterException e, List<String> arguments) {
        CommandLine line = e.getCommandLine();
        String name = line.getCommandSpec().qualifiedName();
        String message = ParserMessages.of(e, arguments);
        String problem =
                UrlText.redactQueriesIn(message + ConfigurationLoader.origins(message, configuration.applied()));
        Console.write(shell, TerminalText.inline(name + ": " + problem) + "\nTry '" + name + " --help'.\n");
        printJsonError(problem);
        return ExitCode.USAGE;
    }

    private int failure(String message) {
        String sentence = SettingHint.forCommand(message, optionNames::contains);
        Console.write(shell, TerminalText.inline(commandName + ": " + sentence) + "\n");
        printJsonError(sentence);
        return ExitCode.FAILED;
    }

    /** With {@code --json}, also reports the error as a JSON event on stdout. */
    private void printJsonError(String sentence) {
        if (json) {
            try {
                print(new FailedEvent(sentence).toJson());
            } catch (Output.Closed closed) {
                // The error has already been written to stderr.
            }
        }
    }

    private int defect(Throwable defect) {
        StringWriter stack = new StringWriter();
        if (!shell.variable("STARLING_DEBUG").isEmpty()) {
            defect.printStackTrace(new PrintWriter(stack));
        }
        int code = failure("internal error (a bug in Starling): " + defect
                + ". Run it again with STARLING_DEBUG=1 for a stack trace, and please report it.");
        Console.write(shell, TerminalText.block(stack.toString()));
        return code;
    }
}
