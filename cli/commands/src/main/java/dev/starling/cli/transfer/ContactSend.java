package dev.starling.cli.transfer;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.ProfileSession;
import dev.starling.node.inbox.Delivery;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Contents;
import dev.starling.transfer.Listing;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;

/** {@code starling send --to CONTACT}. */
final class ContactSend implements Delivery.Listener {
    private static final String RESUME_HINT = "run the same command again to resume; nothing arrives twice";

    private final CliCommand command;
    private final Console console;
    private final ContactTarget to;
    private final FileOffer offer;
    private final Listing listing;
    /** Builds the report from the accepted omissions and the others. */
    private final BiFunction<List<String>, List<String>, OmissionReport> reporter;

    private volatile OmissionReport report;

    /** Set before the session closes, whose end must not be reported as the contact's absence. */
    private volatile boolean ending;

    ContactSend(
            CliCommand command,
            Console console,
            ContactTarget to,
            FileOffer offer,
            BiFunction<List<String>, List<String>, OmissionReport> reporter) {
        this.reporter = reporter;
        this.command = command;
        this.console = console;
        this.to = to;
        this.offer = offer;
        listing = offer.contents().listing();
        report = reporter.apply(offer.contents().acceptedOmissions(), List.of());
    }

    void run(HostSettings settings, boolean quiet) {
        note("sending " + ListingText.of(listing) + " to " + to.name());
        try (Contents contents = offer.contents();
                ProfileSession session = to.open(command, console, settings)) {
            Delivery delivery = new Delivery(session.world(), to.profileData(), to.link(session), contents, this);
            try (TransferProgressLine _ = TransferProgressLine.withContact(
                    command.shell(), quiet || console.json(), delivery::progress, "to " + to.name())) {
                session.await("the transfer", () -> {
                    delivery.run(settings.explicitTimeout());
                    return true;
                });
            } finally {
                ending = true;
            }
        } catch (PeerException e) {
            throw new CommandFailed(e.getMessage()
                    + (e.code() == PeerException.Code.TIMEOUT
                            ? "; " + RESUME_HINT + ". Without --timeout, it waits until they have arrived"
                            : ""));
        } catch (StopSignal.Stopped stopped) {
            note(to.name() + " has not confirmed the files; " + RESUME_HINT);
            throw stopped;
        }
        report.requireNone(OmissionReport.ADVICE);
    }

    @Override
    public void omitted(List<String> entries) {
        report = reporter.apply(offer.contents().acceptedOmissions(), entries);
    }

    @Override
    public void waiting(Delivery.Wait why, String detail) {
        if (ending) {
            return;
        }
        String name = to.name();
        note(
                switch (why) {
                    case OFFLINE ->
                        name + " is offline or cannot be reached; waiting until it runs 'starling up --inbox DIR' or"
                                + " 'starling get --from NAME'. Press Ctrl-C to stop";
                    case NOT_RECEIVING ->
                        name
                                + " is online, but does not receive files; waiting until it runs 'starling up --inbox DIR' or"
                                + " 'starling get --from NAME'. An inbox admits its fleet only if inbox-allow names it. Press Ctrl-C to stop";
                    case BUSY -> "waiting for " + name + ", because " + detail;
                    case INTERRUPTED -> "the connection to " + name + " broke off; waiting to resume";
                });
        if (console.json()) {
            console.out()
                    .lineNow(new WaitingEvent(
                            name, why.name().toLowerCase(Locale.ROOT).replace('_', '-'), detail));
        }
    }

    @Override
    public void note(String sentence) {
        console.note(sentence);
    }

    @Override
    public void delivered(boolean earlier) {
        console.result(
                () -> new SentEvent(new ListingFields(listing), 1, to.name(), earlier, report.fields()),
                () -> ListingText.name(listing)
                        + (earlier
                                ? " had already arrived at " + to.name() + ", before the last attempt was interrupted"
                                : " has arrived at " + to.name())
                        + report.suffix());
    }

    record WaitingEvent(String to, String reason, String detail) implements JsonEvent {}

    record SentEvent(
            @Inline ListingFields listing,
            int receivers,
            String to,
            boolean earlier,
            @Inline OmissionReport.Fields omissions)
            implements JsonEvent {}
}
