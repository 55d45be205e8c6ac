package dev.starling.cli.dht;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.TerminalText;
import dev.starling.encoding.PeerId;

/** Resolves an IPNS name and prints its value. */
final class IpnsValuePrinter {
    private IpnsValuePrinter() {}

    static void value(DhtSession session, PeerId name, Console console) {
        print(session.await(session.dht().resolveName(name)), console);
    }

    static void print(String value, Console console) {
        console.result(() -> new ValueEvent(value), () -> TerminalText.inline(value));
    }

    record ValueEvent(String value) implements JsonEvent {}
}
