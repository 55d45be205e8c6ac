package dev.starling.cli.session;

import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Output;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.profile.Contacts;
import dev.starling.net.tunnel.TunnelEvent;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Prints the events of tunnels: connections on stdout, and problems on stderr. This class is thread-safe. */
public final class TunnelLog implements Consumer<TunnelEvent> {
    private static final long WINDOW_NS = 60_000_000_000L;
    /** Any peer can cause refusals, so their number in the output is limited. */
    private static final int REFUSALS_IN_WINDOW = 30;

    private final Console console;
    private final Supplier<Contacts> contacts;
    private final boolean verbose;
    private long windowStartNs = System.nanoTime();
    private int refusals;

    /**
     * Creates a log.
     *
     * @param verbose false prints only problems, for a command whose stdout has another purpose
     */
    public TunnelLog(Console console, Supplier<Contacts> contacts, boolean verbose) {
        this.console = console;
        this.contacts = contacts;
        this.verbose = verbose;
    }

    @Override
    public void accept(TunnelEvent event) {
        if (event.kind() == TunnelEvent.Kind.REFUSED && !mayReportRefusal()) {
            return;
        }
        String text = text(event);
        boolean problem = !event.reason().isEmpty();
        if (problem) {
            console.note(text);
        }
        try {
            if (verbose && (console.json() || !problem)) {
                console.result(() -> json(event), () -> TerminalText.inline(text));
            }
        } catch (Output.Closed | CommandFailed unwritable) {
            // Open connections are worth more than their log. Problems are still reported on stderr.
        }
    }

    private synchronized boolean mayReportRefusal() {
        if (System.nanoTime() - windowStartNs >= WINDOW_NS) {
            if (refusals > REFUSALS_IN_WINDOW) {
                console.note((refusals - REFUSALS_IN_WINDOW) + " further refusals were not shown");
            }
            windowStartNs = System.nanoTime();
            refusals = 0;
        }
        if (++refusals == REFUSALS_IN_WINDOW + 1) {
            console.note("there are many refusals; further ones within this minute are only counted");
        }
        return refusals <= REFUSALS_IN_WINDOW;
    }

    private String text(TunnelEvent event) {
        String peer = contacts.get().nameOf(event.peer()).orElse(event.peer().toString());
        return event.name() + ": "
                + switch (event.kind()) {
                    case OPENED -> "connection with " + peer + " opened";
                    case CLOSED ->
                        "connection with " + peer + " closed; sent " + ByteSize.text((double) event.sentBytes())
                                + ", received " + ByteSize.text((double) event.receivedBytes());
                    case FAILED -> "connection with " + peer + " failed: " + event.reason();
                    case REFUSED ->
                        "refused " + peer + ", because " + event.reason() + "; to admit it, add --allow " + peer;
                    case RELAYED -> "to " + peer + ", " + event.reason();
                };
    }

    private static JsonLine json(TunnelEvent event) {
        JsonLine line = JsonLine.event("tunnel")
                .with("state", event.kind().name().toLowerCase(Locale.ROOT))
                .with("name", event.name())
                .with("peerId", event.peer().toString())
                .with("sentBytes", event.sentBytes())
                .with("receivedBytes", event.receivedBytes());
        return event.reason().isEmpty() ? line : line.with("reason", event.reason());
    }
}
