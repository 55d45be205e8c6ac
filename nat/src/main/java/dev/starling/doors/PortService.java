package dev.starling.doors;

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

    private static final long SECOND = 1_000_000_000L;
    private static final int OTHER_VERSION = 1;
    private static final int REFUSED = 2;
    private static final int ADDRESS_MISMATCH = 12;
    private static final int TCP_OPCODE = 2;

    private final boolean pcp;
    private final long leaseSecondsMost;
    private final PortTable table;
    private long startedNs;

    public PortService(boolean pcp, long leaseSecondsMost, PortTable table) {
        this.pcp = pcp;
        this.leaseSecondsMost = leaseSecondsMost;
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
                            .flatMap(question -> answer(client, question, epoch, nowNs))
                            .map(PcpCodec::encode)
                    : Optional.of(NatPmpCodec.encode(new NatPmpMessage.Refused(data[1], OTHER_VERSION, epoch)));
        }
        return NatPmpCodec.decode(data)
                .flatMap(question -> answer(client, question, epoch, nowNs))
                .map(NatPmpCodec::encode);
    }

    private int lease(int wishedSeconds) {
        return (int) Math.min(wishedSeconds & 0xffffffffL, leaseSecondsMost);
    }

    /** Creates or deletes a mapping. Returns the external port, 0 after a deletion, or empty if the router refuses. */
    private OptionalInt map(IpAddress client, Door door, int outerPort, int leaseSeconds, long nowNs) {
        Endpoint inner = new Endpoint(client, door.port());
        if (leaseSeconds == 0) {
            table.shut(door.kind(), inner);
            return OptionalInt.of(0);
        }
        return table.open(door.kind(), inner, outerPort, nowNs + leaseSeconds * SECOND);
    }

    private Optional<NatPmpMessage> answer(IpAddress client, NatPmpMessage question, long epoch, long nowNs) {
        return switch (question) {
            case NatPmpMessage.AddressWanted() -> Optional.of(new NatPmpMessage.Address(epoch, table.external()));
            case NatPmpMessage.MappingWanted(Door door, int outerPort, int wished) -> {
                OptionalInt port = map(client, door, outerPort, lease(wished), nowNs);
                yield Optional.of(
                        port.isPresent()
                                ? new NatPmpMessage.Mapping(epoch, door, port.getAsInt(), lease(wished))
                                : new NatPmpMessage.Refused(
                                        door.kind() == Door.Kind.TCP ? TCP_OPCODE : 1, REFUSED, epoch));
            }
            case NatPmpMessage.Address none -> Optional.empty();
            case NatPmpMessage.Mapping none -> Optional.empty();
            case NatPmpMessage.Refused none -> Optional.empty();
        };
    }

    private Optional<PcpMessage> answer(IpAddress client, PcpMessage question, long epoch, long nowNs) {
        return switch (question) {
            case PcpMessage.MappingWanted(IpAddress said, PcpMessage.Mapping wish, int wished) -> {
                if (!said.equals(client)) {
                    yield Optional.of(new PcpMessage.Refused(1, ADDRESS_MISMATCH, epoch));
                }
                OptionalInt port = map(client, wish.door(), wish.outerPort(), lease(wished), nowNs);
                yield Optional.of(
                        port.isPresent()
                                ? new PcpMessage.Mapped(
                                        epoch,
                                        new PcpMessage.Mapping(
                                                wish.nonce(), wish.door(), port.getAsInt(), table.external()),
                                        lease(wished))
                                : new PcpMessage.Refused(1, REFUSED, epoch));
            }
            case PcpMessage.AnnounceWanted asked -> Optional.of(new PcpMessage.Announced(epoch));
            case PcpMessage.Announced none -> Optional.empty();
            case PcpMessage.Mapped none -> Optional.empty();
            case PcpMessage.Refused none -> Optional.empty();
        };
    }
}
