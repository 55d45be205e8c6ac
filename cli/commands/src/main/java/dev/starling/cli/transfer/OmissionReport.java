package dev.starling.cli.transfer;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.TerminalText;
import dev.starling.transfer.Contents;
import java.util.List;

/**
 * The part of a command's result that says whether a copy is complete.
 *
 * @param omissions a description of each entry that the copy lacks
 * @param accepted whether the user has accepted an incomplete copy
 */
public record OmissionReport(List<String> omissions, boolean accepted) {
    /** The next step for the side that has the folder. */
    public static final String ADVICE =
            "--follow-links includes the targets of links, and --allow-omissions accepts an incomplete copy";

    /** The next step for a receiver. */
    static final String RECEIVER_ADVICE = "everything else is saved, so ask the sender for the rest in an archive";

    private static final int NAMED_MAX = 3;

    /** Creates the report of omissions that the user has not accepted. */
    public OmissionReport(List<String> omissions) {
        this(omissions, /* accepted= */ false);
    }

    /** Returns the report for a receiver that gets exactly these contents. */
    static OmissionReport of(Contents contents) {
        return contents.omissions().isEmpty()
                ? new OmissionReport(contents.acceptedOmissions(), /* accepted= */ true)
                : new OmissionReport(contents.omissions());
    }

    private boolean isOk() {
        return accepted || omissions.isEmpty();
    }

    /** Returns the keys for a JSON summary. */
    public Fields fields() {
        return new Fields(isOk(), omissions);
    }

    /** Returns the words that qualify a line such as "saved: holiday". */
    public String suffix() {
        return omissions.isEmpty() ? "" : " (incomplete)";
    }

    /** Fails the command if anything is missing that the user has not accepted. Call this after the summary is printed. */
    public void requireNone(String advice) {
        if (!isOk()) {
            List<String> named = omissions.subList(0, Math.min(NAMED_MAX, omissions.size()));
            throw new CommandFailed("the copy lacks " + TerminalText.inline(String.join(", ", named))
                    + (named.size() < omissions.size() ? " and " + (omissions.size() - named.size()) + " more" : "")
                    + "; " + advice);
        }
    }

    public record Fields(boolean ok, List<String> omitted) {}
}
