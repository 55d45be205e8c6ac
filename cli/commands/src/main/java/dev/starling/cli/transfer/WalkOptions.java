package dev.starling.cli.transfer;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.transfer.FolderWalk;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that decide which entries of a folder a command passes to unknown peers. */
public final class WalkOptions {
    static final String FOLLOW_LINKS = "Include the targets of symbolic links that lead out of the folder.";

    @OptionTraits({})
    @Option(names = "--hidden", order = 20, description = "Include files and folders whose names begin with a dot.")
    private boolean hidden;

    @OptionTraits({})
    @Option(names = "--follow-links", order = 21, description = FOLLOW_LINKS)
    private boolean followLinks;

    public WalkOptions() {}

    public FolderWalk rules() {
        return FolderWalk.DEFAULT.hidden(hidden).followLinks(followLinks);
    }

    /** Says how many hidden entries were left out, if any. */
    public static Optional<String> hiddenNote(List<String> paths) {
        return paths.stream()
                .findFirst()
                .map(first -> (paths.size() == 1
                                ? "1 hidden entry is left out, "
                                : paths.size() + " hidden entries are left out, such as ")
                        + TerminalText.inline(first));
    }

    /** Prints {@link #hiddenNote} with the option that includes the entries. */
    public static void noteHidden(List<String> paths, Console console) {
        hiddenNote(paths).ifPresent(note -> console.note(note + "; --hidden includes hidden entries"));
    }
}
