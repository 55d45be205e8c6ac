package dev.starling.internal.nat.portmapping;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The PCP client. One MAP response contains both the external address and the port. */
final class PcpClient implements MappingProtocol {
    private final IpAddress self;
    private final int leaseSeconds;
    private final RouterEpoch epoch = new RouterEpoch();
    private boolean stateLost;

    PcpClient(IpAddress self, int leaseSeconds) {
        this.self = self;
        this.leaseSeconds = leaseSeconds;
    }

    @Override
    public String name() {
        return "pcp";
    }

    private interface ResponseHandler {
        @Nullable
        MappingStep of(PcpMessage message);
    }

    private MappingStep.Request request(PcpMessage outbound, ResponseHandler handler) {
        byte[] bytes = PcpCodec.encode(outbound);
        return new MappingStep.Request(false, NatPmpCodec.PORT, bytes, (data, nowNs) -> {
            Optional<PcpMessage> message = PcpCodec.decode(data);
            if (message.isEmpty()) {
                // RFC 6887 §9: a NAT-PMP server rejects the version with a NAT-PMP error response.
                return NatPmpCodec.decode(data)
                                .filter(other -> other instanceof NatPmpMessage.ErrorResponse no && no.result() == 1)
                                .isPresent()
                        ? new MappingStep.Refused("the router supports only NAT-PMP")
                        : null;
            }
            return switch (message.get()) {
                case PcpMessage.ErrorResponse(int opcode, int result, long seconds) -> {
                    stateLost |= epoch.restarted(seconds, nowNs);
                    yield opcode == bytes[1] ? new MappingStep.Refused(PcpMessage.reason(result)) : null;
                }
                case PcpMessage.AnnounceResponse announced -> {
                    stateLost |= epoch.restarted(announced.epochSeconds(), nowNs);
                    yield handler.of(announced);
                }
                case PcpMessage.MapResponse mapped -> {
                    stateLost |= epoch.restarted(mapped.epochSeconds(), nowNs);
                    yield handler.of(mapped);
                }
                case PcpMessage.AnnounceRequest echo -> null;
                case PcpMessage.MapRequest echo -> null;
            };
        });
    }

    @Override
    public MappingStep probe() {
        return request(
                new PcpMessage.AnnounceRequest(self),
                message -> message instanceof PcpMessage.AnnounceResponse ? new MappingStep.Done() : null);
    }

    @Override
    public MappingStep poll() {
        return probe();
    }

    private MappingStep.Request map(MappingRequest wanted, int externalPort, int seconds, ResponseHandler handler) {
        return request(
                new PcpMessage.MapRequest(
                        self,
                        new PcpMessage.Mapping(wanted.nonce(), wanted.localPort(), externalPort, IpAddress.ANY),
                        seconds),
                handler);
    }

    /** Returns whether a response refers to this mapping. The nonce proves that the sender has seen the request. */
    private static boolean matches(MappingRequest wanted, PcpMessage.Mapping mapping) {
        return mapping.nonce().equals(wanted.nonce()) && mapping.localPort().equals(wanted.localPort());
    }

    @Override
    public MappingStep createMapping(MappingRequest wanted) {
        return map(
                wanted,
                wanted.externalPort(),
                leaseSeconds,
                message ->
                        message instanceof PcpMessage.MapResponse(long since, PcpMessage.Mapping mapping, int seconds)
                                        && matches(wanted, mapping)
                                ? NatPmpClient.granted(
                                        new Endpoint(mapping.external(), mapping.externalPort()), seconds)
                                : null);
    }

    @Override
    public MappingStep deleteMapping(MappingRequest wanted) {
        return map(
                wanted,
                0,
                0,
                message -> message instanceof PcpMessage.MapResponse mapped && matches(wanted, mapped.mapping())
                        ? new MappingStep.Done()
                        : null);
    }

    @Override
    public boolean takeStateLost() {
        boolean was = stateLost;
        stateLost = false;
        return was;
    }
}
