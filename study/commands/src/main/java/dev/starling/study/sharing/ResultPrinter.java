package dev.starling.study.sharing;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Output;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.frame.TextStyle;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import java.util.function.Supplier;

/** Prints results from network threads. A failed write stops the command instead of breaking a connection. */
record ResultPrinter(Console console, StopSignal stop) {
    TextStyle paint() {
        return console.paint();
    }

    boolean json() {
        return console.json();
    }

    void print(Supplier<JsonEvent> line, Supplier<String> text) {
        try {
            console.result(line, text);
        } catch (Output.Closed | CommandFailed e) {
            stop.because(e);
        }
    }

    void note(String sentence) {
        console.note(sentence);
    }

    void noteResultLimit(String sender, int limit) {
        note(sender + " has reached the limit of " + limit
                + " results, so more files may match; add words to narrow the search");
    }

    /** Reports a failed connection. The transport's own statement of the failure is omitted from the reason. */
    void noteRetry(String failure, Endpoint remote, String reason) {
        String cause = reason.replace("cannot connect to " + Multiaddr.of(remote, "tcp") + ": ", "");
        note(failure + ": " + TerminalText.inline(cause) + "; retrying periodically");
    }
}
