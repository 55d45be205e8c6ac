package dev.starling.internal.quic.stream;

/** A bidirectional stream. It counts towards the stream limit until both parts have ended and the application has closed it. */
public final class QuicStream {
    /** The absence of an application's error code. */
    public static final long NO_CODE = -1;

    public final ReceivingPart in;
    public final SendingPart out;

    final Streams streams;
    boolean closed;

    /** One bit for each {@link StreamQueue} that holds this stream. */
    int queues;

    private final long id;

    QuicStream(Streams streams, long id, long sendLimit) {
        this.streams = streams;
        this.id = id;
        in = new ReceivingPart(this, streams.flow, streams.limits.streamBytes());
        out = new SendingPart(this, streams.flow, sendLimit);
    }

    public long id() {
        return id;
    }

    /** Ends the application's use of this stream. A part that has not been finished is aborted with the code. */
    public void close(long code) {
        in.stop(code);
        if (!out.isFinished()) {
            out.reset(code);
        }
        closed = true;
        update();
    }

    void update() {
        streams.update(this);
    }

    void signal() {
        streams.signal(this);
    }
}
