package dev.starling.resumable;

import static dev.starling.util.Nanos.MS;
import static dev.starling.util.Nanos.SECOND;

import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.peer.flow.TcpAlternative;
import dev.starling.peer.libp2p.stream.CarrierHost;
import dev.starling.peer.protocol.HostConnection;
import java.util.List;

/**
 * Decides when the streams with one peer should leave QUIC for TCP, which needs a fraction of the CPU time for each byte. Below the
 * threshold QUIC is better, because it copes with loss and its streams do not wait for each other. Runs on the host's event loop.
 */
final class BulkPath {
    /** A small machine's QUIC reaches little more than this before the JIT compiler has finished. */
    private static final long BULK_BYTES_PER_SECOND = 6_000_000;

    private static final long SAMPLE_NS = 200 * MS;
    private static final long DIAL_TIMEOUT_NS = 5 * SECOND;
    private static final long DIAL_INTERVAL_NS = 300 * SECOND;

    private final CarrierHost host;
    private long sampledNs;
    private long sampledBytes;
    private boolean bulk;
    private long dialedBeside = -1;
    private long nextDialNs;

    BulkPath(CarrierHost host, long nowNs) {
        this.host = host;
        sampledNs = nowNs;
    }

    void measure(List<ResumingStream> streams, long nowNs) {
        if (nowNs - sampledNs >= SAMPLE_NS) {
            long bytes = streams.stream()
                    .map(ResumingStream::usage)
                    .mapToLong(usage -> usage.writtenBytes() + usage.readBytes())
                    .sum();
            bulk |= (bytes - sampledBytes) * 1000 / ((nowNs - sampledNs) / MS) >= BULK_BYTES_PER_SECOND;
            sampledBytes = bytes;
            sampledNs = nowNs;
        }
    }

    /** Returns whether a direct connection's CPU cost may limit the streams. */
    boolean isLimitedBy(HostConnection connection) {
        return bulk && connection.remoteAddress().has(MultiaddrProtocol.QUIC_V1);
    }

    /** Returns {@link #isLimitedBy}, and in that case dials the peer over TCP unless that has been tried recently. */
    boolean wantsTcp(HostConnection connection, long nowNs) {
        if (!isLimitedBy(connection)) {
            return false;
        }
        if (connection.identified().isDone() && (connection.number() != dialedBeside || nowNs >= nextDialNs)) {
            dialedBeside = connection.number();
            nextDialNs = nowNs + DIAL_INTERVAL_NS;
            connection
                    .identified()
                    .onValue(identified -> TcpAlternative.of(
                                    connection.remoteAddress(),
                                    identified.message().listenAddresses())
                            .ifPresent(address -> host.redial(connection.remote(), List.of(address), DIAL_TIMEOUT_NS)));
        }
        return true;
    }
}
