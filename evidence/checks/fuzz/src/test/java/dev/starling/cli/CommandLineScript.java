package dev.starling.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.Suggestions;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.frame.TlsFiles;
import dev.starling.core.IpAddress;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Arguments of the program, one a line: understood, or refused as an error of usage in a few words. */
public final class CommandLineScript {
    private static final int MESSAGE_CHARS_MAX = 20_000;

    /** Nothing is run, so there are no worlds. */
    private static final CommandEnvironment NOWHERE = new CommandEnvironment() {
        @Override
        public dev.starling.peer.World open(Consumer<String> problems, Runnable broken, TlsFiles files) {
            throw new AssertionError("a world");
        }

        @Override
        public Optional<IpAddress> lookUp(String host) {
            return Optional.empty();
        }

        @Override
        public List<IpAddress> ownAddresses() {
            return List.of();
        }

        @Override
        public void signalsTo(StopSignal stop) {}
    };

    private static final Shell SHELL = new Shell(
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            OutputStream.nullOutputStream(),
            Map.of(),
            false,
            false,
            NOWHERE);

    private CommandLineScript() {}

    /** The first line names the command; what is no command is only looked for. */
    public static void arguments(byte[] input) {
        List<String> words = List.of(new String(input, UTF_8).split("\n", -1));
        Commands.Entry entry = CommandTable.COMMANDS.find(words.getFirst());
        if (entry == null) {
            assertThat(CommandTable.COMMANDS.suggestionFor(words.getFirst()).length())
                    .isLessThan(MESSAGE_CHARS_MAX);
            int exit = new CommandDispatcher(SHELL).run(words.getFirst().startsWith("-") ? List.of("nothing") : words);
            assertThat(exit).isIn(ExitCode.USAGE, ExitCode.DONE);
            return;
        }
        SubcommandSelector parts =
                new SubcommandSelector("starling " + entry.name(), entry.make().apply(SHELL), SHELL);
        SubcommandSelector.Chosen chosen = parts.choose(words.subList(1, words.size()));
        try {
            chosen.line().parseArgs(chosen.arguments().toArray(String[]::new));
        } catch (ParameterException unexplained) {
            ParameterException refused =
                    unexplained instanceof UnmatchedArgumentException e ? parts.explained(e) : unexplained;
            String shown = TerminalText.block(refused.getMessage() + Suggestions.forOption(refused));
            assertThat(shown.length()).isBetween(5, MESSAGE_CHARS_MAX);
            assertThat(shown.chars().noneMatch(c -> c < ' ' && c != '\n' && c != '\t'))
                    .isTrue();
        }
    }
}
