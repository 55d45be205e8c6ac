package dev.starling.cli;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.transfer.Code;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code starling completion}. */
@Command(
        header = "Print a script that completes starling's commands, options and codes.",
        description = "The script contains no paths, so it works wherever starling is installed.",
        footer = {
            "  eval \"$(starling completion bash)\"",
            "  starling completion bash > ~/.local/share/bash-completion/completions/starling",
            "  source <(starling completion zsh)"
        })
final class CompletionCommand extends CliCommand {
    /** The shells for which a completion script is available. */
    enum ShellName {
        BASH,
        ZSH;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Completes the words of a transfer code after its number, and delegates everything else to the generated script.
     */
    private static final String CODES = """

            _starling_or_code() {
              local word=${COMP_WORDS[COMP_CWORD]} words
              if [[ ! " ${COMP_WORDS[*]} " =~ ' '(get|receive)' ' || ! $word =~ ^[0-9]+-[a-z-]*$ ]]; then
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

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "SHELL",
            description = "The shell for which to print the script: bash or zsh.")
    private @Nullable ShellName shellName;

    CompletionCommand(Shell shell) {
        super(shell);
    }

    /** Prints the script, which is the same for both shells: under zsh it enables bash completion compatibility. */
    @Override
    public int run(Console console) {
        ShellName name = shellName;
        if (name == null) {
            throw usage("missing argument SHELL: specify bash or zsh");
        }
        String script = AutoComplete.bash("starling", CommandModel.tree(shell()))
                + CODES.replace("FIRST WORDS", String.join(" ", Code.wordsAt(0)))
                        .replace("SECOND WORDS", String.join(" ", Code.wordsAt(1)));
        console.result(() -> new CompletionEvent(name.toString(), script), script::stripTrailing);
        return ExitCode.DONE;
    }

    record CompletionEvent(String shell, String script) implements JsonEvent {}
}
