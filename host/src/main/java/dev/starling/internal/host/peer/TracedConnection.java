package dev.starling.internal.host.peer;

import dev.starling.core.SpanRecord.Kind;
import dev.starling.core.Tracing;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.spi.ApplicationConnection;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.host.spi.InternalStream;
import dev.starling.peer.Connection;
import dev.starling.peer.Pending;
import dev.starling.peer.RelayLimit;
import dev.starling.peer.Stream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;

/** A connection that records spans and propagates the trace context on its streams if the remote peer supports that. */
final class TracedConnection implements ApplicationConnection {
    private final Connection connection;
    private final Tracing tracing;
    private final String label;

    TracedConnection(Connection connection, Tracing tracing, String label) {
        this.connection = connection;
        this.tracing = tracing;
        this.label = label;
    }

    @Override
    public InternalConnection undecorated() {
        return InternalConnection.of(connection);
    }

    @Override
    public Stream open(String... protocols) {
        return openTraced(connection::open, protocols);
    }

    @Override
    public Stream open(Duration timeout, String... protocols) {
        return openTraced(offered -> connection.open(timeout, offered), protocols);
    }

    private Stream openTraced(Function<String[], Stream> opener, String... protocols) {
        Traced span = Traced.begin(tracing, label, "stream " + protocols[0], Kind.CLIENT)
                .attribute("remote", connection.remote().toString());
        if (!span.recording()) {
            return opener.apply(protocols);
        }
        try {
            return span.in(() -> negotiate(span, opener, protocols));
        } catch (RuntimeException e) {
            span.fail(String.valueOf(e.getMessage()));
            span.end();
            throw e;
        }
    }

    private Stream negotiate(Traced span, Function<String[], Stream> opener, String... protocols) {
        Traced negotiation = Traced.begin(tracing, label, "negotiate", Kind.INTERNAL);
        Stream stream = negotiation.within(() -> {
            Stream opened = opener.apply(offer(protocols));
            negotiation.attribute("protocol", opened.protocol());
            return opened;
        });
        if (!stream.protocol().equals(TracedProtocol.ID)) {
            return new TracedStream(stream, this, stream.protocol(), span);
        }
        InternalStream.of(stream).outgoing().setProtocol(protocols[0]);
        stream.write(TracedProtocol.encodeHeader(span.context(), protocols[0]));
        return new TracedStream(stream, this, protocols[0], span);
    }

    /**
     * Returns the protocol ids to propose. That is only the tracing wrapper if identify has shown support for both
     * protocols, and the wrapper followed by the protocol if identify has not finished.
     */
    private String[] offer(String... protocols) {
        Pending<Identified> identified = connection.identified();
        if (protocols.length > 1) {
            // The wrapper names a single protocol and gets no confirmation, so it cannot negotiate among several.
            return protocols;
        }
        if (!identified.isDone()) {
            return new String[] {TracedProtocol.ID, protocols[0]};
        }
        List<String> theirs =
                known(identified).map(answer -> answer.message().protocols()).orElse(List.of());
        boolean wraps = theirs.contains(TracedProtocol.ID) && theirs.contains(protocols[0]);
        return wraps ? new String[] {TracedProtocol.ID} : protocols;
    }

    private static Optional<Identified> known(Pending<Identified> identified) {
        try {
            return identified.await(Duration.ZERO);
        } catch (RuntimeException refused) {
            return Optional.empty();
        }
    }

    @Override
    public Duration ping(Duration timeout) {
        return Traced.call(tracing, label, "ping", Kind.CLIENT, span -> connection.ping(timeout));
    }

    @Override
    public long number() {
        return connection.number();
    }

    @Override
    public PeerId remote() {
        return connection.remote();
    }

    @Override
    public Multiaddr remoteAddress() {
        return connection.remoteAddress();
    }

    @Override
    public Multiaddr localAddress() {
        return connection.localAddress();
    }

    @Override
    public boolean outbound() {
        return connection.outbound();
    }

    @Override
    public Optional<RelayLimit> relayLimit() {
        return connection.relayLimit();
    }

    @Override
    public String security() {
        return connection.security();
    }

    @Override
    public String muxer() {
        return connection.muxer();
    }

    @Override
    public SortedMap<String, Long> counters() {
        return connection.counters();
    }

    @Override
    public boolean earlyMuxer() {
        return connection.earlyMuxer();
    }

    @Override
    public Pending<Identified> identified() {
        return connection.identified();
    }

    @Override
    public int streamCount() {
        return connection.streamCount();
    }

    @Override
    public boolean isOpen() {
        return connection.isOpen();
    }

    @Override
    public void close() {
        connection.close();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TracedConnection that && connection.equals(that.connection);
    }

    @Override
    public int hashCode() {
        return connection.hashCode();
    }

    @Override
    public String toString() {
        return connection.toString();
    }
}
