package dev.starling.cli.transfer;

import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonLine;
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
            JsonLine offer = JsonLine.event("offer")
                    .with("name", listing.name())
                    .with("folder", listing.folder())
                    .with("bytes", listing.bytes())
                    .with("files", listing.files())
                    .with("from", nameOf(sender));
            result(() -> offer, () -> "");
        }
    }

    @Override
    public void saved(Inbox.Arrival arrival) {
        String path = arrival.path().toString();
        JsonLine received = JsonLine.event("received")
                .with("path", path)
                .with("bytes", arrival.listing().bytes())
                .with("kept", arrival.kept())
                .with("from", nameOf(arrival.sender()));
        OmissionReport report = new OmissionReport(arrival.omissions());
        result(() -> report.addTo(received), () -> "saved: " + TerminalText.inline(path) + report.suffix());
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
}
