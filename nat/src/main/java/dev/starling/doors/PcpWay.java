package dev.starling.doors;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The PCP client. One MAP response contains both the external address and the port. */
final class PcpWay implements Way {
    private final IpAddress self;
    private final int leaseSeconds;
    private final RouterEpoch epoch = new RouterEpoch();
    private boolean forgotten;

    PcpWay(IpAddress self, int leaseSeconds) {
        this.self = self;
        this.leaseSeconds = leaseSeconds;
    }

    @Override
    public String name() {
        return "pcp";
    }

    private interface Reading {
        @Nullable
        Step of(PcpMessage message);
    }

    private Step.Ask ask(PcpMessage question, Reading reading) {
        byte[] bytes = PcpCodec.encode(question);
        return new Step.Ask(false, NatPmpCodec.PORT, bytes, (data, nowNs) -> {
            Optional<PcpMessage> message = PcpCodec.decode(data);
            if (message.isEmpty()) {
                // RFC 6887 §9: a NAT-PMP server rejects the version with a NAT-PMP error response.
                return NatPmpCodec.decode(data)
                                .filter(other -> other instanceof NatPmpMessage.Refused no && no.result() == 1)
                                .isPresent()
                        ? new Step.Refused("the router supports only NAT-PMP")
                        : null;
            }
            return switch (message.get()) {
                case PcpMessage.Refused(int opcode, int result, long seconds) -> {
                    forgotten |= epoch.restarted(seconds, nowNs);
                    yield opcode == bytes[1] ? new Step.Refused(PcpMessage.reason(result)) : null;
                }
                case PcpMessage.Announced announced -> {
                    forgotten |= epoch.restarted(announced.epochSeconds(), nowNs);
                    yield reading.of(announced);
                }
                case PcpMessage.Mapped mapped -> {
                    forgotten |= epoch.restarted(mapped.epochSeconds(), nowNs);
                    yield reading.of(mapped);
                }
                case PcpMessage.AnnounceWanted echo -> null;
                case PcpMessage.MappingWanted echo -> null;
            };
        });
    }

    @Override
    public Step greet() {
        return ask(
                new PcpMessage.AnnounceWanted(self),
                message -> message instanceof PcpMessage.Announced ? new Step.Done() : null);
    }

    @Override
    public Step look() {
        return greet();
    }

    private Step.Ask map(Wish wish, int outerPort, int seconds, Reading reading) {
        return ask(
                new PcpMessage.MappingWanted(
                        self, new PcpMessage.Mapping(wish.nonce(), wish.door(), outerPort, IpAddress.ANY), seconds),
                reading);
    }

    /** Returns whether a response refers to this mapping. The nonce proves that the sender has seen the request. */
    private static boolean about(Wish wish, PcpMessage.Mapping mapping) {
        return mapping.nonce().equals(wish.nonce()) && mapping.door().equals(wish.door());
    }

    @Override
    public Step open(Wish wish) {
        return map(
                wish,
                wish.outerPort(),
                leaseSeconds,
                message -> message instanceof PcpMessage.Mapped(long since, PcpMessage.Mapping mapping, int seconds)
                                && about(wish, mapping)
                        ? NatPmpWay.granted(new Endpoint(mapping.outer(), mapping.outerPort()), seconds)
                        : null);
    }

    @Override
    public Step shut(Wish wish) {
        return map(
                wish,
                0,
                0,
                message -> message instanceof PcpMessage.Mapped mapped && about(wish, mapped.mapping())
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
