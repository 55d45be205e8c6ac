package dev.starling.internal.nat.portmapping;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The NAT-PMP client. The external address and the port mapping each take one request. */
final class NatPmpClient implements MappingProtocol {
    private final int leaseSeconds;
    private final RouterEpoch epoch = new RouterEpoch();
    private @Nullable IpAddress external;
    private boolean stateLost;

    NatPmpClient(int leaseSeconds) {
        this.leaseSeconds = leaseSeconds;
    }

    @Override
    public String name() {
        return "nat-pmp";
    }

    @Override
    public MappingStep probe() {
        return request(
                new NatPmpMessage.AddressRequest(),
                message -> message instanceof NatPmpMessage.AddressResponse ? new MappingStep.Done() : null);
    }

    @Override
    public MappingStep poll() {
        return probe();
    }

    private interface ResponseHandler {
        @Nullable
        MappingStep of(NatPmpMessage message);
    }

    private MappingStep.Request request(NatPmpMessage outbound, ResponseHandler handler) {
        byte[] bytes = NatPmpCodec.encode(outbound);
        return new MappingStep.Request(false, NatPmpCodec.PORT, bytes, (data, nowNs) -> {
            Optional<NatPmpMessage> message = NatPmpCodec.decode(data);
            if (message.isEmpty()) {
                return null;
            }
            observe(message.get(), nowNs);
            return message.get() instanceof NatPmpMessage.ErrorResponse(int opcode, int result, long since)
                            && opcode == bytes[1]
                    ? new MappingStep.Refused(reason(result, outbound))
                    : handler.of(message.get());
        });
    }

    private void observe(NatPmpMessage message, long nowNs) {
        switch (message) {
            case NatPmpMessage.AddressResponse(long seconds, IpAddress ip) -> {
                stateLost |= epoch.restarted(seconds, nowNs) || (external != null && !external.equals(ip));
                external = ip;
            }
            case NatPmpMessage.MapResponse mapping -> stateLost |= epoch.restarted(mapping.epochSeconds(), nowNs);
            case NatPmpMessage.ErrorResponse refused -> stateLost |= epoch.restarted(refused.epochSeconds(), nowNs);
            case NatPmpMessage.AddressRequest question -> {}
            case NatPmpMessage.MapRequest question -> {}
        }
    }

    /** Describes a result code (RFC 6886 §3.5). */
    private static String reason(int result, NatPmpMessage request) {
        return switch (result) {
            case 1 -> "the router does not support this protocol version";
            case 2 -> "the router is configured to refuse port mappings";
            // The client requests a mapping only after the router has reported its external address.
            // miniupnpd also sends this code if it cannot add a rule.
            case 3 ->
                request instanceof NatPmpMessage.MapRequest ? "the router cannot add the mapping" : NO_PUBLIC_ADDRESS;
            case 4 -> "the router has no room for more mappings";
            case 5 -> "the router does not support the request";
            default -> "result " + result;
        };
    }

    @Override
    public MappingStep createMapping(MappingRequest wanted) {
        return request(
                new NatPmpMessage.AddressRequest(),
                message -> message instanceof NatPmpMessage.AddressResponse(long since, IpAddress ip)
                        ? map(wanted, ip)
                        : null);
    }

    private MappingStep map(MappingRequest wanted, IpAddress ip) {
        return request(
                new NatPmpMessage.MapRequest(wanted.localPort(), wanted.externalPort(), leaseSeconds),
                message -> message instanceof NatPmpMessage.MapResponse mapping
                                && mapping.localPort().equals(wanted.localPort())
                        ? granted(new Endpoint(ip, mapping.externalPort()), mapping.leaseSeconds())
                        : null);
    }

    static MappingStep granted(Endpoint at, int leaseSeconds) {
        return at.port() == 0 || leaseSeconds == 0
                ? new MappingStep.Refused("the router assigned no port")
                // A lease of more than 68 years is negative as an int.
                : new MappingStep.Granted(at, leaseSeconds < 0 ? Integer.MAX_VALUE : leaseSeconds);
    }

    @Override
    public MappingStep deleteMapping(MappingRequest wanted) {
        return request(
                new NatPmpMessage.MapRequest(wanted.localPort(), 0, 0),
                message -> message instanceof NatPmpMessage.MapResponse mapping
                                && mapping.localPort().equals(wanted.localPort())
                                && mapping.leaseSeconds() == 0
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
