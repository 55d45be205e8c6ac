package dev.starling.cli.session;

import static dev.starling.cli.frame.JsonEvent.nonEmpty;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Name;
import dev.starling.cli.frame.Output;
import dev.starling.cli.frame.TerminalText;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.text.SizeText;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.net.tunnel.TunnelEvent;
import dev.starling.node.host.ContactNetwork;
import dev.starling.node.host.TunnelNotice;
import dev.starling.node.profile.Contacts;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Prints the events of tunnels: connections on stdout, and problems on stderr. A thread of its own writes them, so an
 * output that nobody reads does not hold up connections. This class is thread-safe.
 */
public final class TunnelLog implements Consumer<TunnelNotice>, AutoCloseable {
    private static final long WINDOW_NS = 60_000_000_000L;
    /** Any peer can cause refusals, so their number in the output is limited. */
    private static final int REFUSALS_IN_WINDOW = 30;

    private static final int QUEUED_MAX = 4096;
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(1);

    private final Console console;
    private final Supplier<Contacts> contacts;
    private final BlockingQueue<Optional<Runnable>> queue = new LinkedBlockingQueue<>(QUEUED_MAX);
    private final AtomicLong dropped = new AtomicLong();
    private final Map<PeerId, String> labels = new ConcurrentHashMap<>();
    private volatile boolean verbose;
    private @Nullable Thread writer;

    // Only the writer uses the following fields.
    private final RepeatedNotes problems;
    private long windowStartNs = System.nanoTime();
    private int refusals;
    /** The last report about each tunnel's path. All its connections wait and resume together, and one line is enough. */
    private final Map<Tunnel, TunnelEvent.Kind> paths = BoundedMap.lru(QUEUED_MAX);

    private record Tunnel(String name, PeerId peer, boolean exposed) {}

    /** Creates a log that prints only problems, which suits a command whose stdout has another purpose. */
    public TunnelLog(Console console, Supplier<Contacts> contacts) {
        this.console = console;
        this.contacts = contacts;
        problems = new RepeatedNotes(console::note, System::nanoTime);
    }

    /** Prints every connection from now on. */
    public void beVerbose() {
        verbose = true;
    }

    @Override
    public void accept(TunnelNotice event) {
        if (!event.name().startsWith(ContactNetwork.INTERNAL_PREFIX) || event.kind() == TunnelEvent.Kind.REFUSED) {
            enqueue(() -> print(event));
        }
    }

    /** Sets the name of a peer for a command that does not follow the contacts. */
    public void name(PeerId peer, String label) {
        labels.put(peer, label);
    }

    /** Prints a result without blocking the caller. */
    public void result(Supplier<JsonEvent> line, Supplier<String> text) {
        enqueue(() -> printResult(line, text));
    }

    /** Prints a note without blocking the caller. */
    public void note(String sentence) {
        enqueue(() -> console.note(sentence));
    }

    private synchronized void enqueue(Runnable output) {
        if (writer == null) {
            writer = Thread.ofPlatform().daemon().name("tunnel log").start(this::write);
        }
        if (!queue.offer(Optional.of(output))) {
            dropped.incrementAndGet();
        }
    }

    private void write() {
        try {
            for (Optional<Runnable> next = queue.take(); next.isPresent(); next = queue.take()) {
                next.get().run();
                long lost = queue.isEmpty() ? dropped.getAndSet(0) : 0;
                if (lost > 0) {
                    console.note(lost + " tunnel events were not printed, because the output was not read fast enough");
                }
            }
            problems.flush();
            reportHiddenRefusals();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits briefly for the remaining events to be printed. */
    @Override
    public void close() {
        Thread running;
        synchronized (this) {
            running = writer;
        }
        try {
            if (running != null && queue.offer(Optional.empty())) {
                running.join(CLOSE_WAIT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void print(TunnelNotice event) {
        if (event.kind() == TunnelEvent.Kind.REFUSED && !mayReportRefusal()) {
            return;
        }
        if (repeatsPathReport(event)) {
            return;
        }
        String text = text(event);
        boolean problem = !event.reason().isEmpty() || event.kind() == TunnelEvent.Kind.RESUMED;
        if (event.kind() == TunnelEvent.Kind.FAILED) {
            problems.print(text);
        } else if (problem) {
            console.note(text);
        } else if (event.kind() == TunnelEvent.Kind.OPENED) {
            problems.flush();
        }
        if (verbose && (console.json() || !problem)) {
            printResult(() -> json(event), () -> TerminalText.inline(text));
        }
    }

    private boolean repeatsPathReport(TunnelNotice event) {
        Tunnel tunnel = new Tunnel(event.name(), event.peer(), event.exposed());
        return switch (event.kind()) {
            case WAITING, RELAYED -> paths.put(tunnel, event.kind()) == event.kind();
            case RESUMED -> !paths.remove(tunnel, TunnelEvent.Kind.WAITING);
            case OPENED -> {
                paths.remove(tunnel, TunnelEvent.Kind.WAITING);
                yield false;
            }
            case CLOSED, FAILED, REFUSED -> false;
        };
    }

    private void printResult(Supplier<JsonEvent> line, Supplier<String> text) {
        try {
            console.result(line, text);
        } catch (Output.Closed | CommandFailed unwritable) {
            // Open connections are worth more than their log. Problems are still reported on stderr.
        }
    }

    private boolean mayReportRefusal() {
        if (System.nanoTime() - windowStartNs >= WINDOW_NS) {
            reportHiddenRefusals();
            windowStartNs = System.nanoTime();
            refusals = 0;
        }
        if (++refusals == REFUSALS_IN_WINDOW + 1) {
            console.note("there are many refusals; further ones within this minute are only counted");
        }
        return refusals <= REFUSALS_IN_WINDOW;
    }

    private void reportHiddenRefusals() {
        if (refusals > REFUSALS_IN_WINDOW) {
            console.note((refusals - REFUSALS_IN_WINDOW)
                    + " further refusals were not shown, because too many connections were refused in a short time");
        }
    }

    private String text(TunnelNotice event) {
        String peer = contacts.get()
                .nameOf(event.peer())
                .orElseGet(() -> labels.getOrDefault(event.peer(), event.peer().toString()));
        return event.name() + ": "
                + switch (event.kind()) {
                    case OPENED -> "connection with " + peer + " opened";
                    case CLOSED ->
                        "connection with " + peer + " closed; sent " + SizeText.of((double) event.sentBytes())
                                + ", received " + SizeText.of((double) event.receivedBytes());
                    case FAILED -> "connection with " + peer + " failed: " + event.reason();
                    case REFUSED -> "refused " + peer + ", because " + event.reason() + advice(event);
                    case WAITING -> "with " + peer + ", " + event.reason();
                    case RESUMED -> "connection with " + peer + " resumed";
                    case RELAYED -> "to " + peer + ", " + event.reason();
                };
    }

    /** The inbox and the chat have no allow-list that could admit a contact. */
    private String advice(TunnelNotice refusal) {
        Contacts known = contacts.get();
        return refusal.name().startsWith(ContactNetwork.INTERNAL_PREFIX)
                        && known.nameOf(refusal.peer()).isPresent()
                ? ""
                : "; " + known.adviceForRefused(refusal.peer());
    }

    private JsonEvent json(TunnelNotice event) {
        return new NoticeEvent(
                event.kind().name().toLowerCase(Locale.ROOT),
                event.name(),
                event.peer().toString(),
                event.sentBytes(),
                event.receivedBytes(),
                nonEmpty(event.reason()).map(console::withOptions));
    }

    @Name("tunnel")
    record NoticeEvent(
            String state, String name, String peerId, long sentBytes, long receivedBytes, Optional<String> reason)
            implements JsonEvent {}
}
