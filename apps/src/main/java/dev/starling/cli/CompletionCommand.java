package dev.starling.cli;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Shell;
import dev.starling.wormhole.Code;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code starling completion}. */
@Command(
        header = "Print a script that completes starling's commands, options and codes.",
        description = "The script is for the shell named; it holds no paths and works wherever starling lies.",
        footer = {
            "  source <(starling completion bash)",
            "  starling completion bash > ~/.local/share/bash-completion/completions/starling",
            "  source <(starling completion zsh)"
        })
final class CompletionCommand extends CliCommand {
    /** Shells whose completion can be scripted. */
    enum ShellName {
        BASH,
        ZSH;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The words of a code, after its number; everything else is left to the script before it. */
    private static final String CODES = """

            _starling_or_code() {
              local word=${COMP_WORDS[COMP_CWORD]} words
              if [[ " ${COMP_WORDS[*]} " != *' get '* || ! $word =~ ^[0-9]+-[a-z-]*$ ]]; then
                _complete_starling "$@"
                return
              fi
              local dashes=${word//[!-]/}
              if (( ${#dashes} % 2 )); then
                words='FIRST WORDS'
                COMPREPLY=($(compgen -P "${word%-*}-" -S - -W "$words" -- "${word##*-}"))
                compopt -o nospace 2>/dev/null
              else
                words='SECOND WORDS'
                COMPREPLY=($(compgen -P "${word%-*}-" -W "$words" -- "${word##*-}"))
              fi
            }
            complete -F _starling_or_code -o default starling
            """;

    @Parameters(index = "0", arity = "0..1", paramLabel = "SHELL", description = "bash or zsh.")
    private @Nullable ShellName shellName;

    CompletionCommand(Shell shell) {
        super(shell);
    }

    /** The script is the same for both: it turns on zsh's compatibility with bash's completion where it has to. */
    @Override
    public int run(Console console) {
        ShellName name = shellName;
        if (name == null) {
            throw usage("for which shell? Say bash or zsh");
        }
        String script = AutoComplete.bash("starling", CommandModel.tree(shell()))
                + CODES.replace("FIRST WORDS", String.join(" ", Code.wordsAt(0)))
                        .replace("SECOND WORDS", String.join(" ", Code.wordsAt(1)));
        console.result(
                () -> JsonLine.event("completion")
                        .with("shell", name.toString())
                        .with("script", script),
                script::stripTrailing);
        return ExitCode.DONE;
    }
}
