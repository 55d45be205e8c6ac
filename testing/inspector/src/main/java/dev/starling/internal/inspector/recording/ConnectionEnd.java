package dev.starling.internal.inspector.recording;

import dev.starling.internal.inspector.recording.Entry.Link;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.libp2p.swarm.ConnectionOutput;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One end of a libp2p connection, which passes the inputs and outputs of its state machine to its streams. */
final class ConnectionEnd {
    final Link link;
    /** The other end, once a stream has revealed it. */
    @Nullable
    ConnectionEnd remote;

    private final Recording recording;
    private final StreamMatcher matcher;
    /** Whether the connection was established before its peer was observed. */
    private final boolean preexisting;

    private final Map<Long, StreamEnd> streams = new HashMap<>();

    ConnectionEnd(Recording recording, StreamMatcher matcher, Link link, boolean preexisting) {
        this.recording = recording;
        this.matcher = matcher;
        this.link = link;
        this.preexisting = preexisting;
    }

    void input(ConnectionInput input) {
        switch (input) {
            case ConnectionInput.Write write -> {
                StreamEnd end = streams.get(write.stream());
                if (end != null) {
                    end.wrote(write.data());
                } else if (preexisting) {
                    recording.unattributedWrites++;
                }
            }
            case ConnectionInput.Finish(long stream) -> with(stream, StreamEnd::closedWrite);
            case ConnectionInput.StopReading(long stream) -> with(stream, StreamEnd::closedRead);
            case ConnectionInput.Reset(long stream) ->
                remove(stream, end -> end.aborted("the stream was reset locally"));
            default -> {}
        }
    }

    void output(ConnectionOutput output) {
        switch (output) {
            case ConnectionOutput.Opened opened -> begin(opened.stream(), opened.protocol(), true);
            case ConnectionOutput.Accepted(long stream, String protocol) -> begin(stream, protocol, false);
            case ConnectionOutput.Data(long stream, ByteBuffer data) -> with(stream, end -> end.received(data));
            case ConnectionOutput.Finished(long stream) -> with(stream, StreamEnd::finished);
            case ConnectionOutput.WasReset(long stream, String code) ->
                remove(stream, end -> end.aborted("the stream was ended by the remote peer (" + code + ")"));
            case ConnectionOutput.Gone(long stream) -> remove(stream, StreamEnd::released);
            case ConnectionOutput.Refused refused ->
                recording.warnings.add(recording.note(
                        link.lane(),
                        "connection",
                        "cannot open a stream to " + link.remote().peerId + ": " + refused.reason(),
                        null));
            default -> {}
        }
    }

    private void begin(long stream, String protocol, boolean opened) {
        StreamEnd end = new StreamEnd(recording, this, protocol, opened);
        streams.put(stream, end);
        if (!matcher.match(end, stream) && opened) {
            end.requested();
        }
    }

    void with(long stream, Consumer<StreamEnd> action) {
        StreamEnd end = streams.get(stream);
        if (end != null) {
            action.accept(end);
        }
    }

    private void remove(long stream, Consumer<StreamEnd> action) {
        with(stream, action);
        streams.remove(stream);
    }

    void ended(String reason) {
        recording.closedLinks.add(link.closed(recording.nowNs(), reason));
        streams.values().forEach(end -> end.aborted("the connection ended: " + reason));
        streams.clear();
    }
}
