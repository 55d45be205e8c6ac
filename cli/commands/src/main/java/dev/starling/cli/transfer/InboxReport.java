package dev.starling.cli.transfer;

import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.TerminalText;
import dev.starling.encoding.PeerId;
import dev.starling.node.inbox.Inbox;
import dev.starling.transfer.Listing;
import java.util.function.Supplier;

/** Turns the events of an inbox into output. */
abstract class InboxReport implements Inbox.Listener {
    private final boolean json;

    InboxReport(boolean json) {
        this.json = json;
    }

    abstract String nameOf(PeerId sender);

    /** Prints a result. It runs on the thread of a transfer, which a failed output must not break. */
    abstract void result(Supplier<JsonEvent> line, Supplier<String> text);

    @Override
    public void accepted(PeerId sender, Listing listing) {
        note("receiving " + ListingText.of(listing) + " from " + nameOf(sender));
        if (json) {
            JsonEvent offer = new GetCommand.OfferEvent(
                    listing.name(), listing.folder(), listing.bytes(), listing.files(), nameOf(sender));
            result(() -> offer, () -> "");
        }
    }

    @Override
    public void saved(Inbox.Arrival arrival) {
        String path = arrival.path().toString();
        OmissionReport report = new OmissionReport(arrival.omissions());
        JsonEvent received = new ReceivedEvent(
                path, arrival.listing().bytes(), arrival.kept(), nameOf(arrival.sender()), report.fields());
        result(() -> received, () -> "saved: " + TerminalText.inline(path) + report.suffix());
    }

    @Override
    public void failed(PeerId sender, String name, String reason, boolean resumable) {
        note(describe(sender, name, reason, resumable));
    }

    final String describe(PeerId sender, String name, String reason, boolean resumable) {
        String what = TerminalText.inline(name) + " from " + nameOf(sender);
        return resumable
                ? what + " was interrupted (" + reason + "); it resumes when the sender returns"
                : what + " was not saved: " + reason;
    }

    record ReceivedEvent(
            String path,
            long bytes,
            long kept,
            String from,
            @Inline OmissionReport.Fields omissions) implements JsonEvent {}
}
