package dev.starling.internal.inspector.recording;

import dev.starling.internal.inspector.recording.Entry.Message;
import dev.starling.internal.inspector.recording.Entry.Note;
import dev.starling.internal.inspector.recording.Entry.Span;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The entries of a run. Each sort has its own limit, so background traffic never displaces the application's. */
final class Recording {
    final Lanes lanes = new Lanes();
    final History messages = new History("messages", "application messages", 30_000);
    final History backgroundMessages = new History("messages", "background messages", 10_000);
    final History spans = new History("spans", "application spans", 30_000);
    final History backgroundSpans = new History("spans", "background spans", 10_000);
    final History closedLinks = new History("links", "closed connections", 10_000);
    final History lifecycle = new History("notes", "starts and stops of peers", 20_000);
    final History log = new History("notes", "log lines", 10_000);
    final History warnings = new History("notes", "warnings", 5000);
    final History connectFailures = new History("notes", "failed connection attempts", 5000);
    final History faults = new History("faults", "faults", 5000);
    final boolean simulated;
    private final LongSupplier clock;
    private long lastSpan;
    /** The writes to streams whose opening was not observed. */
    long unattributedWrites;

    Recording(LongSupplier clock, boolean simulated) {
        this.clock = clock;
        this.simulated = simulated;
    }

    List<History> histories() {
        return List.of(
                messages,
                backgroundMessages,
                spans,
                backgroundSpans,
                closedLinks,
                lifecycle,
                log,
                warnings,
                connectFailures,
                faults);
    }

    long nowNs() {
        return clock.getAsLong();
    }

    Span span(Kind kind, String role, Lane lane, Lane remote, long startNs) {
        Span span = new Span(++lastSpan, kind, role, lane, remote, startNs);
        (kind.background() ? backgroundSpans : spans).add(span);
        return span;
    }

    Message message(Span span, Lane from, Lane to, long sentNs) {
        Message message = new Message(span, from, to, sentNs);
        (span.kind.background() ? backgroundMessages : messages).add(message);
        return message;
    }

    Note note(@Nullable Lane lane, String type, String text, @Nullable Span span) {
        return new Note(nowNs(), lane, type, Texts.line(text), span == null ? 0 : span.id);
    }

    /** Returns nothing for real peers, whose payloads may be secret. */
    String preview(ByteBuffer data) {
        return simulated ? Texts.preview(data) : "";
    }
}
