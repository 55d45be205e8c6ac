package dev.starling.cli.transfer;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.TerminalText;
import java.util.List;

/**
 * The part of a command's result that says whether a copy is complete.
 *
 * @param omissions a description of each entry that the copy lacks
 */
public record OmissionReport(List<String> omissions) {
    /** The next step for the side that has the folder. */
    public static final String ADVICE =
            "--follow-links includes the targets of links, and --allow-omissions accepts an incomplete copy";

    /** The next step for a receiver. */
    static final String RECEIVER_ADVICE = "everything else is saved, so ask the sender for the rest in an archive";

    private static final int NAMED_MAX = 3;

    /** Adds the fields {@code ok} and {@code omitted} to a summary. */
    public JsonLine addTo(JsonLine summary) {
        return summary.with("ok", omissions.isEmpty()).with("omitted", omissions);
    }

    /** Returns the words that qualify a line such as "saved: holiday". */
    public String suffix() {
        return omissions.isEmpty() ? "" : " (incomplete)";
    }

    /** Fails the command if anything is missing. Call this after the summary is printed. */
    public void requireNone(String advice) {
        if (!omissions.isEmpty()) {
            List<String> named = omissions.subList(0, Math.min(NAMED_MAX, omissions.size()));
            throw new CommandFailed("the copy lacks " + TerminalText.inline(String.join(", ", named))
                    + (named.size() < omissions.size() ? " and " + (omissions.size() - named.size()) + " more" : "")
                    + "; " + advice);
        }
    }
}
