package dev.starling.cli.transfer;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Output;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.ProfileSession;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.text.SizeText;
import dev.starling.node.contact.ContactLink;
import dev.starling.node.inbox.Inbox;
import dev.starling.node.inbox.PartialTransfer;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Listing;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code starling get --from CONTACT}. */
final class ContactGet extends InboxReport {
    /** The time for which a sender that has missed the confirmation can ask again. */
    private static final Duration CONFIRMATION_WAIT = Duration.ofSeconds(10);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final CliCommand command;
    private final Console console;
    private final ContactTarget from;
    private final boolean toStdout;
    private volatile List<String> omissions = List.of();
    private volatile @Nullable RuntimeException failure;
    private volatile boolean receiving;
    private volatile @Nullable Path saved;
    private volatile boolean confirmed;

    ContactGet(CliCommand command, Console console, ContactTarget from, boolean toStdout) {
        super(console.json());
        this.command = command;
        this.console = console;
        this.from = from;
        this.toStdout = toStdout;
    }

    /** Returns when one transfer is saved. */
    void run(Destination destination, HostSettings settings, boolean quiet) {
        Path path = destination.path().toAbsolutePath();
        if (!destination.folder() && Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            throw new CommandFailed(destination.path() + " already exists and is not overwritten; choose another path"
                    + " with --output");
        }
        try (ProfileSession session = from.open(command, console, settings)) {
            Path folder = destination.folder() ? path : Objects.requireNonNull(path.getParent());
            Inbox inbox = new Inbox(session.world(), from.profileData(), folder, Inbox.UNLIMITED, this)
                    .single(destination.folder() ? Optional.empty() : Optional.of(String.valueOf(path.getFileName())));
            ContactLink link = from.link(session);
            link.serve(Inbox.SERVICE, stream -> inbox.serve(from.peer(), stream));
            note("waiting for files from " + from.name() + ", which runs 'starling send PATH --to NAME'");
            try (TransferProgressLine _ = TransferProgressLine.withContact(
                    command.shell(), quiet || console.json(), inbox::progress, "from " + from.name())) {
                await(session, link, settings.explicitTimeout());
            } finally {
                if (!toStdout) {
                    inbox.partials().stream()
                            .filter(part -> !(part.running() && saved != null))
                            .forEach(this::reportKept);
                }
            }
            for (Duration waited = Duration.ZERO;
                    !confirmed
                            && waited.compareTo(CONFIRMATION_WAIT) < 0
                            && !session.stop().within(POLL_INTERVAL); ) {
                waited = waited.plus(POLL_INTERVAL);
            }
            requireNoFailure();
            new OmissionReport(omissions).requireNone(OmissionReport.RECEIVER_ADVICE);
        } catch (PeerException e) {
            throw new CommandFailed(
                    e.code() == PeerException.Code.UNSUPPORTED
                            ? "another command is already waiting for files from " + from.name()
                                    + "; wait for it, or stop it"
                            : String.valueOf(e.getMessage()));
        }
    }

    private void reportKept(PartialTransfer part) {
        note("the received part is kept: run the same command to resume"
                + (part.name().isEmpty() ? "" : " " + TerminalText.inline(part.name())) + ", or delete "
                + part.folder() + ", which holds " + SizeText.of((double) part.bytes()));
    }

    private void requireNoFailure() {
        RuntimeException failed = failure;
        if (failed != null) {
            throw failed;
        }
    }

    private void await(ProfileSession session, ContactLink link, Optional<Duration> timeout) {
        Duration since = session.world().elapsed();
        while (saved == null) {
            session.stop().within(POLL_INTERVAL);
            session.stop().check();
            link.requireContact();
            requireNoFailure();
            Duration now = session.world().elapsed();
            since = receiving ? now : since;
            if (timeout.isPresent() && now.minus(since).compareTo(timeout.get()) > 0) {
                throw new CommandFailed("no files have arrived from " + from.name()
                        + " in time; without --timeout, the command waits until they do");
            }
        }
    }

    @Override
    String nameOf(PeerId sender) {
        return from.name();
    }

    @Override
    void result(Supplier<JsonEvent> line, Supplier<String> text) {
        try {
            console.result(line, text);
        } catch (Output.Closed | CommandFailed e) {
            failure = e;
        }
    }

    @Override
    public void note(String sentence) {
        console.note(sentence);
    }

    @Override
    public void accepted(PeerId sender, Listing listing) {
        if (toStdout && listing.folder()) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "a folder cannot be written to stdout; the receiver must name a place with --output");
        }
        receiving = true;
        super.accepted(sender, listing);
    }

    @Override
    public void saved(Inbox.Arrival arrival) {
        if (!toStdout) {
            super.saved(arrival);
        }
        omissions = arrival.omissions();
        saved = arrival.path();
    }

    @Override
    public void confirmed(PeerId sender) {
        confirmed = saved != null;
    }

    @Override
    public void failed(PeerId sender, String name, String reason, boolean resumable) {
        receiving = false;
        if (resumable) {
            super.failed(sender, name, reason, resumable);
        } else {
            failure = new CommandFailed(describe(sender, name, reason, resumable));
        }
    }
}
