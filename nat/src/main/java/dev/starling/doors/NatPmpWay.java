package dev.starling.doors;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The NAT-PMP client. The external address and the port mapping each take one request. */
final class NatPmpWay implements Way {
    private final int leaseSeconds;
    private final RouterEpoch epoch = new RouterEpoch();
    private @Nullable IpAddress outer;
    private boolean forgotten;

    NatPmpWay(int leaseSeconds) {
        this.leaseSeconds = leaseSeconds;
    }

    @Override
    public String name() {
        return "nat-pmp";
    }

    @Override
    public Step greet() {
        return ask(
                new NatPmpMessage.AddressWanted(),
                message -> message instanceof NatPmpMessage.Address ? new Step.Done() : null);
    }

    @Override
    public Step look() {
        return greet();
    }

    private interface Reading {
        @Nullable
        Step of(NatPmpMessage message);
    }

    private Step.Ask ask(NatPmpMessage question, Reading reading) {
        byte[] bytes = NatPmpCodec.encode(question);
        return new Step.Ask(false, NatPmpCodec.PORT, bytes, (data, nowNs) -> {
            Optional<NatPmpMessage> message = NatPmpCodec.decode(data);
            if (message.isEmpty()) {
                return null;
            }
            note(message.get(), nowNs);
            return message.get() instanceof NatPmpMessage.Refused(int opcode, int result, long since)
                            && opcode == bytes[1]
                    ? new Step.Refused(reason(result))
                    : reading.of(message.get());
        });
    }

    private void note(NatPmpMessage message, long nowNs) {
        switch (message) {
            case NatPmpMessage.Address(long seconds, IpAddress ip) -> {
                forgotten |= epoch.restarted(seconds, nowNs) || (outer != null && !outer.equals(ip));
                outer = ip;
            }
            case NatPmpMessage.Mapping mapping -> forgotten |= epoch.restarted(mapping.epochSeconds(), nowNs);
            case NatPmpMessage.Refused refused -> forgotten |= epoch.restarted(refused.epochSeconds(), nowNs);
            case NatPmpMessage.AddressWanted question -> {}
            case NatPmpMessage.MappingWanted question -> {}
        }
    }

    /** Describes a result code (RFC 6886 §3.5). */
    private static String reason(int result) {
        return switch (result) {
            case 1 -> "the router does not support this protocol version";
            case 2 -> "the router is configured to refuse port mappings";
            case 3 -> "the router has no external address";
            case 4 -> "the router has no room for more mappings";
            case 5 -> "the router does not support the request";
            default -> "result " + result;
        };
    }

    @Override
    public Step open(Wish wish) {
        return ask(
                new NatPmpMessage.AddressWanted(),
                message -> message instanceof NatPmpMessage.Address(long since, IpAddress ip) ? map(wish, ip) : null);
    }

    private Step map(Wish wish, IpAddress ip) {
        return ask(
                new NatPmpMessage.MappingWanted(wish.door(), wish.outerPort(), leaseSeconds),
                message -> message instanceof NatPmpMessage.Mapping mapping
                                && mapping.door().equals(wish.door())
                        ? granted(new Endpoint(ip, mapping.outerPort()), mapping.leaseSeconds())
                        : null);
    }

    static Step granted(Endpoint at, int leaseSeconds) {
        return at.port() == 0 || leaseSeconds == 0
                ? new Step.Refused("the router assigned no port")
                // A lease of more than 68 years is negative as an int.
                : new Step.Granted(at, leaseSeconds < 0 ? Integer.MAX_VALUE : leaseSeconds);
    }

    @Override
    public Step shut(Wish wish) {
        return ask(
                new NatPmpMessage.MappingWanted(wish.door(), 0, 0),
                message -> message instanceof NatPmpMessage.Mapping mapping
                                && mapping.door().equals(wish.door())
                                && mapping.leaseSeconds() == 0
                        ? new Step.Done()
                        : null);
    }

    @Override
    public boolean forgotten() {
        boolean was = forgotten;
        forgotten = false;
        return was;
    }
}
