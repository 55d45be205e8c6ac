package dev.starling.internal.nat.portmapping;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A NAT-PMP and PCP server, which is the router's side of both protocols. It does no I/O, and the caller supplies the
 * time.
 */
public final class PortService {
    /** The server port. */
    public static final int PORT = NatPmpCodec.PORT;

    private static final int OTHER_VERSION = 1;
    private static final int REFUSED = 2;
    private static final int ADDRESS_MISMATCH = 12;
    private static final int TCP_OPCODE = 2;

    private final boolean pcp;
    private final long leaseSecondsMax;
    private final PortTable table;
    private long startedNs;

    public PortService(boolean pcp, long leaseSecondsMax, PortTable table) {
        this.pcp = pcp;
        this.leaseSecondsMax = leaseSecondsMax;
        this.table = table;
    }

    /** Restarts the epoch. The caller clears the mapping table. */
    public void restart(long nowNs) {
        startedNs = nowNs;
    }

    /** Returns the response to a datagram, or empty if it gets no response. */
    public Optional<byte[]> answer(IpAddress client, byte[] data, long nowNs) {
        long epoch = (nowNs - startedNs) / SECOND;
        if (data.length > 1 && data[0] == PcpCodec.VERSION) {
            return pcp
                    ? PcpCodec.decode(data)
                            .flatMap(request -> answer(client, request, epoch, nowNs))
                            .map(PcpCodec::encode)
                    : Optional.of(NatPmpCodec.encode(new NatPmpMessage.ErrorResponse(data[1], OTHER_VERSION, epoch)));
        }
        return NatPmpCodec.decode(data)
                .flatMap(request -> answer(client, request, epoch, nowNs))
                .map(NatPmpCodec::encode);
    }

    private int lease(int requestedSeconds) {
        return (int) Math.min(requestedSeconds & 0xffffffffL, leaseSecondsMax);
    }

    /** Creates or deletes a mapping. Returns the external port, 0 after a deletion, or empty if the router refuses. */
    private OptionalInt map(IpAddress client, PortMapping localPort, int externalPort, int leaseSeconds, long nowNs) {
        Endpoint internal = new Endpoint(client, localPort.port());
        if (leaseSeconds == 0) {
            table.shut(localPort.kind(), internal);
            return OptionalInt.of(0);
        }
        return table.open(localPort.kind(), internal, externalPort, nowNs + leaseSeconds * SECOND);
    }

    private Optional<NatPmpMessage> answer(IpAddress client, NatPmpMessage request, long epoch, long nowNs) {
        return switch (request) {
            case NatPmpMessage.AddressRequest() ->
                Optional.of(new NatPmpMessage.AddressResponse(epoch, table.external()));
            case NatPmpMessage.MapRequest(PortMapping localPort, int externalPort, int requested) -> {
                OptionalInt port = map(client, localPort, externalPort, lease(requested), nowNs);
                yield Optional.of(
                        port.isPresent()
                                ? new NatPmpMessage.MapResponse(epoch, localPort, port.getAsInt(), lease(requested))
                                : new NatPmpMessage.ErrorResponse(
                                        localPort.kind() == PortMapping.Kind.TCP ? TCP_OPCODE : 1, REFUSED, epoch));
            }
            case NatPmpMessage.AddressResponse none -> Optional.empty();
            case NatPmpMessage.MapResponse none -> Optional.empty();
            case NatPmpMessage.ErrorResponse none -> Optional.empty();
        };
    }

    private Optional<PcpMessage> answer(IpAddress client, PcpMessage request, long epoch, long nowNs) {
        return switch (request) {
            case PcpMessage.MapRequest(IpAddress claimed, PcpMessage.Mapping suggested, int requested) -> {
                if (!claimed.equals(client)) {
                    yield Optional.of(new PcpMessage.ErrorResponse(1, ADDRESS_MISMATCH, epoch));
                }
                OptionalInt port =
                        map(client, suggested.localPort(), suggested.externalPort(), lease(requested), nowNs);
                yield Optional.of(
                        port.isPresent()
                                ? new PcpMessage.MapResponse(
                                        epoch,
                                        new PcpMessage.Mapping(
                                                suggested.nonce(),
                                                suggested.localPort(),
                                                port.getAsInt(),
                                                table.external()),
                                        lease(requested))
                                : new PcpMessage.ErrorResponse(1, REFUSED, epoch));
            }
            case PcpMessage.AnnounceRequest asked -> Optional.of(new PcpMessage.AnnounceResponse(epoch));
            case PcpMessage.AnnounceResponse none -> Optional.empty();
            case PcpMessage.MapResponse none -> Optional.empty();
            case PcpMessage.ErrorResponse none -> Optional.empty();
        };
    }
}
