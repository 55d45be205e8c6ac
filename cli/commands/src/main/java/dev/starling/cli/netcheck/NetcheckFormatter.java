package dev.starling.cli.netcheck;

import static dev.starling.cli.frame.JsonEvent.nonEmpty;

import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.TextStyle;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.netcheck.TurnServerCheck;
import dev.starling.internal.nat.behavior.Allocation;
import dev.starling.internal.nat.behavior.Filtering;
import dev.starling.internal.nat.behavior.Kind;
import dev.starling.internal.nat.behavior.Lifetime;
import dev.starling.internal.nat.behavior.Mapping;
import dev.starling.internal.nat.behavior.NatReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Formats the result of a NAT check as text and as JSON.
 *
 * @param measured whether the mapping lifetime was requested
 * @param portMapping the port mapping protocol that the router supports
 * @param turn the result of the TURN test
 */
record NetcheckFormatter(
        NatReport report,
        boolean measured,
        Optional<Lifetime> lifetime,
        String portMapping,
        Optional<TurnServerCheck.Result> turn) {
    static final String UNKNOWN = "unknown";

    JsonEvent json() {
        return new NetcheckEvent(
                report.kind().word(),
                word(report.confidence()),
                report.udp(),
                report.mapping().map(NetcheckFormatter::word).orElse(UNKNOWN),
                filtering().map(NetcheckFormatter::word).orElse(UNKNOWN),
                report.allocation().map(NetcheckFormatter::word).orElse(UNKNOWN),
                report.allocation().flatMap(NetcheckFormatter::numbers),
                report.hairpin().orElse(null),
                addresses(),
                portMapping,
                report.asked(),
                report.answered(),
                turn.map(NetcheckFormatter::turnFields),
                measured
                        ? Optional.of(new LifetimeFields(
                                seconds(lifetime.map(Lifetime::atLeast)),
                                seconds(lifetime.flatMap(Lifetime::lessThan))))
                        : Optional.empty());
    }

    /** Returns the same JSON fields for a check of the router only. */
    static JsonEvent jsonOfRouter(String portMapping) {
        return new NetcheckEvent(
                UNKNOWN,
                word(NatReport.Confidence.LOW),
                /* udp= */ null,
                UNKNOWN,
                UNKNOWN,
                UNKNOWN,
                Optional.empty(),
                /* hairpin= */ null,
                List.of(),
                portMapping,
                /* asked= */ 0,
                /* answered= */ 0,
                Optional.empty(),
                Optional.empty());
    }

    static String textOfRouter(String portMapping, TextStyle paint) {
        return "port mapping       " + portMapping + "\n"
                + paint.faint("Only the router was tested; add --reflector or --bootstrap to detect the NAT type.");
    }

    /**
     * Returns whether unsolicited traffic was not tested. A reflector with one IP address can only respond from another
     * port.
     */
    private boolean unsolicitedUntested() {
        return report.confidence() == NatReport.Confidence.LOW
                && report.filtering().equals(Optional.of(Filtering.ADDRESS_DEPENDENT));
    }

    private Optional<Filtering> filtering() {
        return unsolicitedUntested() ? Optional.empty() : report.filtering();
    }

    private String meaning() {
        if (report.kind() == Kind.ARC && unsolicitedUntested()) {
            return "It may also be a full-cone NAT (full). Hole punching works with all peers.";
        }
        return meaning(report.kind());
    }

    private static Optional<Record> numbers(Allocation allocation) {
        return switch (allocation) {
            case Allocation.Block(int low, int high) -> Optional.of(new BlockFields(List.of(low, high)));
            case Allocation.Sequential(int step) -> Optional.of(new SequenceFields(step));
            case Allocation.Preserved _, Allocation.Random _ -> Optional.empty();
        };
    }

    private static @Nullable Long seconds(Optional<Duration> time) {
        return time.map(Duration::toSeconds).orElse(null);
    }

    private List<String> addresses() {
        return report.addresses().stream().map(IpAddress::toString).toList();
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String word(Allocation allocation) {
        return switch (allocation) {
            case Allocation.Preserved preserved -> "preserved";
            case Allocation.Sequential sequential -> "sequential";
            case Allocation.Block block -> "block";
            case Allocation.Random random -> "random";
        };
    }

    String text(TextStyle paint) {
        List<String> lines = new ArrayList<>();
        boolean near = report.kind() == Kind.OPEN
                && report.addresses().stream().allMatch(ip -> ip.isPrivate() || ip.isLoopback());
        lines.add(paint.strong((near ? "No NAT on the path to the STUN servers" : name(report.kind())) + " ("
                + report.kind().word() + ")"));
        lines.add(
                near
                        ? "They are in the same network as this machine; also query STUN servers on the internet."
                        : meaning());
        lines.add("");
        if (report.udp()) {
            lines.add("external address   " + String.join(", ", addresses()));
            lines.add("NAT mapping        "
                    + report.mapping().map(NetcheckFormatter::describe).orElse(UNKNOWN));
            lines.add("NAT filtering      "
                    + filtering()
                            .map(NetcheckFormatter::describe)
                            .orElse(
                                    unsolicitedUntested()
                                            ? "accepts any port of a contacted address; other addresses were not tested"
                                            : "unknown: no STUN server could test it"));
            lines.add("port allocation    "
                    + report.allocation().map(NetcheckFormatter::describe).orElse(UNKNOWN));
            lines.add("hairpinning        "
                    + report.hairpin()
                            .map(turns -> turns
                                    ? "yes: machines behind the NAT reach each other at its external address"
                                    : "no")
                            .orElse(UNKNOWN));
        }
        lines.add("port mapping       "
                + (portMapping.equals(UNKNOWN) ? "unknown: not tested; add --router" : portMapping));
        turn.ifPresent(result -> lines.add("TURN server        " + turnText(result)));
        if (measured) {
            lines.add("mapping lifetime   "
                    + lifetime.map(NetcheckFormatter::describe).orElse("unknown: no STUN server could test it"));
        }
        lines.add("STUN servers       " + report.answered() + " of " + report.asked() + " answered; confidence "
                + word(report.confidence()));
        if (report.confidence() != NatReport.Confidence.HIGH) {
            lines.add(
                    paint.faint("For a more reliable result, use three or more STUN servers with two addresses each."));
        }
        return String.join("\n", lines);
    }

    private static String name(Kind kind) {
        return switch (kind) {
            case OPEN -> "No NAT: a public address";
            case FULL -> "A full-cone NAT, which accepts all inbound traffic";
            case ARC -> "An address-restricted NAT";
            case PRC, PRCH, PRCR -> "A port-restricted NAT, like most home routers";
            case CGNEIM -> "A port-restricted carrier-grade NAT";
            case SYM -> "A symmetric NAT, with random ports";
            case SYMBLK -> "A symmetric NAT, with a block of ports";
            case SYMSEQ -> "A symmetric NAT, with sequential ports";
            case ADM -> "A symmetric NAT, with a port for each remote address";
            case FW6 -> "No NAT, but a firewall";
            case TCPONLY -> "No UDP: only TCP gets through";
        };
    }

    private static String meaning(Kind kind) {
        return switch (kind) {
            case OPEN -> "Any peer can connect to this machine.";
            case FULL -> "Others connect to this machine directly, once they know its external endpoint.";
            case ARC -> "Unsolicited traffic is blocked, but hole punching works with all peers.";
            case PRC, PRCH, PRCR, CGNEIM, FW6 ->
                "Direct connections work by hole punching. With peers behind symmetric NATs they may"
                        + " take\nhundreds of datagrams, or a relay.";
            case SYM, SYMBLK, SYMSEQ, ADM ->
                "Direct connections work with public peers and those behind permissive NATs;\nothers take hundreds of datagrams, or a"
                        + " relay.";
            case TCPONLY ->
                "Connections over TCP work with public peers, and by hole punching with most peers behind home"
                        + " routers;\nthose behind symmetric NATs are reached through a relay.";
        };
    }

    private static String describe(Mapping mapping) {
        return switch (mapping) {
            case ENDPOINT_INDEPENDENT -> "endpoint-independent: the same external port for all destinations";
            case ADDRESS_DEPENDENT -> "address-dependent: a new mapping for each remote address";
            case ADDRESS_AND_PORT_DEPENDENT -> "address- and port-dependent: a new mapping for each destination";
        };
    }

    private static String describe(Filtering filtering) {
        return switch (filtering) {
            case ENDPOINT_INDEPENDENT -> "endpoint-independent: accepts packets from any address";
            case ADDRESS_DEPENDENT -> "address-dependent: accepts packets only from contacted addresses";
            case ADDRESS_AND_PORT_DEPENDENT ->
                "address- and port-dependent: accepts packets only from contacted endpoints";
        };
    }

    private static String describe(Allocation allocation) {
        return switch (allocation) {
            case Allocation.Preserved preserved -> "port preservation: the external port equals the local port";
            case Allocation.Sequential(int step) -> "sequential, in steps of " + step;
            case Allocation.Block(int low, int high) -> "random, between about " + low + " and " + high;
            case Allocation.Random random -> "random";
        };
    }

    private static String describe(Lifetime lifetime) {
        return "at least " + lifetime.atLeast().toSeconds() + " s"
                + lifetime.lessThan()
                        .map(time -> ", less than " + time.toSeconds() + " s")
                        .orElse("");
    }

    private static TurnFields turnFields(TurnServerCheck.Result result) {
        boolean works = result.problem().isEmpty();
        return new TurnFields(
                works,
                result.relayed().map(Object::toString),
                works ? Optional.of(result.tookMs()) : Optional.empty(),
                nonEmpty(result.problem()),
                nonEmpty(result.warning()));
    }

    private static String turnText(TurnServerCheck.Result result) {
        return result.problem().isEmpty()
                ? "allocated " + result.relayed().map(Endpoint::toString).orElse("") + ", and carried a datagram after "
                        + result.tookMs() + " ms" + (result.warning().isEmpty() ? "" : "; warning: " + result.warning())
                : "does not work: " + result.problem();
    }

    record NetcheckEvent(
            String kind,
            String confidence,
            @Nullable Boolean udp,
            String mapping,
            String filtering,
            String allocation,
            @Inline Optional<Record> numbers,
            @Nullable Boolean hairpin,
            List<String> addresses,
            String portMapping,
            int asked,
            int answered,
            Optional<TurnFields> turn,
            @Inline Optional<LifetimeFields> lifetime)
            implements JsonEvent {}

    record BlockFields(List<Integer> ports) {}

    record SequenceFields(int step) {}

    record TurnFields(
            boolean works,
            Optional<String> relayed,
            Optional<Long> ms,
            Optional<String> error,
            Optional<String> warning) {}

    record LifetimeFields(
            @Nullable Long lifetimeAtLeastS, @Nullable Long lifetimeLessThanS) {}
}
