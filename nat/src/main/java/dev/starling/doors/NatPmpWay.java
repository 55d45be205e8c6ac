package dev.starling.doors;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** NAT-PMP: the outer address is one question, the port another. */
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

    /** RFC 6886 §3.5. */
    private static String reason(int result) {
        return switch (result) {
            case 1 -> "it speaks another version";
            case 2 -> "it is set to refuse this";
            case 3 -> "it has no outer address";
            case 4 -> "it has no room for more";
            case 5 -> "it does not know the request";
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
                ? new Step.Refused("it gave no port")
                // More than 68 years: a negative number here.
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
