package dev.starling.internal.inspector.recording;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** An entry of the recording. Times are nanoseconds since the world started. */
interface Entry {
    /** The end time of something that has not ended. */
    long OPEN = -1;

    /** Returns a copy of the current values, in the order of the columns in the page's {@code run.js}. */
    Object[] row();

    /** A write to a stream, or one hop of a topic or group message. */
    final class Message implements Entry {
        enum State {
            SENT,
            RECEIVED,
            LOST,
            /** Only one end was observed, so the transit time and, for the sender, the outcome are unknown. */
            ONE_SIDED
        }

        final Span span;
        final long sentNs;
        private final Lane from;
        private final Lane to;
        private long endNs = OPEN;
        private State state = State.SENT;
        private String reason = "";
        long bytes;
        String text = "";

        Message(Span span, Lane from, Lane to, long sentNs) {
            this.span = span;
            this.from = from;
            this.to = to;
            this.sentNs = sentNs;
        }

        /** This overrides a loss, because data can arrive after its sender has given up or crashed. */
        void received(long nowNs) {
            state = State.RECEIVED;
            endNs = nowNs;
            reason = "";
        }

        void lost(long nowNs, String why) {
            if (state == State.SENT) {
                state = State.LOST;
                endNs = nowNs;
                reason = why;
            }
        }

        void oneSided() {
            state = State.ONE_SIDED;
            endNs = sentNs;
        }

        @Override
        public Object[] row() {
            return new Object[] {sentNs, endNs, from, to, span.kind, state.ordinal(), bytes, text, reason, span.id};
        }
    }

    /** A step of a trace: one end of a stream, a dial, a publication or one of its hops. */
    final class Span implements Entry {
        final long id;
        final Kind kind;
        final Lane lane;
        final long startNs;
        String role;
        Lane remote;
        /** The id of the parent, or 0. */
        long parent;

        long endNs = OPEN;
        String error = "";
        String detail = "";

        Span(long id, Kind kind, String role, Lane lane, Lane remote, long startNs) {
            this.id = id;
            this.kind = kind;
            this.role = role;
            this.lane = lane;
            this.remote = remote;
            this.startNs = startNs;
        }

        /** Ends the span unless it has ended. The error is empty for a success. */
        void end(long nowNs, String why) {
            if (endNs == OPEN) {
                endNs = nowNs;
                error = error.isEmpty() ? why : error;
            }
        }

        @Override
        public Object[] row() {
            return new Object[] {startNs, endNs, id, parent, lane, remote, kind, role, error, detail};
        }
    }

    /** A connection as one of its peers sees it. The other peer may notice its end much later. */
    record Link(long startNs, long endNs, Lane lane, Lane remote, Route route, String reason) implements Entry {
        Link closed(long nowNs, String why) {
            return new Link(startNs, nowNs, lane, remote, route, why);
        }

        @Override
        public Object[] row() {
            return new Object[] {startNs, endNs, lane, remote, route.transport(), route.relayed(), reason};
        }
    }

    /**
     * A line of the log.
     *
     * @param lane null for the run as a whole
     * @param span the id of the span during which it was logged, or 0
     */
    record Note(long timeNs, @Nullable Lane lane, String type, String text, long span) implements Entry {
        @Override
        public Object[] row() {
            return new Object[] {timeNs, lane == null ? -1 : lane, type, text, span};
        }
    }

    /** A fault that the application has reported. */
    record Fault(long startNs, long durationNs, List<Lane> lanes, String text) implements Entry {
        @Override
        public Object[] row() {
            return new Object[] {startNs, durationNs, lanes.toArray(), text};
        }
    }
}
