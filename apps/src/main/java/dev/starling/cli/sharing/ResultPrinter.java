package dev.starling.cli.sharing;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Output;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.TextStyle;
import java.util.function.Supplier;

/** Prints results from network threads. A failed write stops the command instead of breaking a connection. */
record ResultPrinter(Console console, StopSignal stop) {
    TextStyle paint() {
        return console.paint();
    }

    boolean json() {
        return console.json();
    }

    void print(Supplier<JsonLine> line, Supplier<String> text) {
        try {
            console.result(line, text);
        } catch (Output.Closed | CommandFailed e) {
            stop.because(e);
        }
    }

    void note(String sentence) {
        console.note(sentence);
    }
}
