package dev.starling.cli.netcheck;

import dev.starling.cli.frame.JsonLine;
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

    JsonLine json() {
        JsonLine line = JsonLine.event("netcheck")
                .with("kind", report.kind().word())
                .with("confidence", word(report.confidence()))
                .with("udp", report.udp())
                .with("mapping", report.mapping().map(NetcheckFormatter::word).orElse(UNKNOWN))
                .with("filtering", filtering().map(NetcheckFormatter::word).orElse(UNKNOWN))
                .with(
                        "allocation",
                        report.allocation().map(NetcheckFormatter::word).orElse(UNKNOWN));
        report.allocation().ifPresent(allocation -> numbers(line, allocation));
        if (report.hairpin().isPresent()) {
            line.with("hairpin", report.hairpin().get());
        } else {
            line.withNull("hairpin");
        }
        line.with("addresses", addresses())
                .with("portMapping", portMapping)
                .with("asked", report.asked())
                .with("answered", report.answered());
        turn.ifPresent(result -> turnJson(result, line));
        if (measured) {
            seconds(line, "lifetimeAtLeastS", lifetime.map(Lifetime::atLeast));
            seconds(line, "lifetimeLessThanS", lifetime.flatMap(Lifetime::lessThan));
        }
        return line;
    }

    /** Returns the same JSON fields for a check of the router only. */
    static JsonLine jsonOfRouter(String portMapping) {
        return JsonLine.event("netcheck")
                .with("kind", UNKNOWN)
                .with("confidence", word(NatReport.Confidence.LOW))
                .withNull("udp")
                .with("mapping", UNKNOWN)
                .with("filtering", UNKNOWN)
                .with("allocation", UNKNOWN)
                .withNull("hairpin")
                .with("addresses", List.<String>of())
                .with("portMapping", portMapping)
                .with("asked", 0)
                .with("answered", 0);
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

    private static void numbers(JsonLine line, Allocation allocation) {
        switch (allocation) {
            case Allocation.Block(int low, int high) -> line.with("ports", new double[] {low, high});
            case Allocation.Sequential(int step) -> line.with("step", step);
            case Allocation.Preserved preserved -> {}
            case Allocation.Random random -> {}
        }
    }

    private static void seconds(JsonLine line, String name, Optional<Duration> time) {
        if (time.isPresent()) {
            line.with(name, time.get().toSeconds());
        } else {
            line.withNull(name);
        }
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

    private static void turnJson(TurnServerCheck.Result result, JsonLine line) {
        line.within("turn", turn -> {
            turn.with("works", result.problem().isEmpty());
            result.relayed().ifPresent(at -> turn.with("relayed", at.toString()));
            if (result.problem().isEmpty()) {
                turn.with("ms", result.tookMs());
            } else {
                turn.with("error", result.problem());
            }
            if (!result.warning().isEmpty()) {
                turn.with("warning", result.warning());
            }
        });
    }

    private static String turnText(TurnServerCheck.Result result) {
        return result.problem().isEmpty()
                ? "allocated " + result.relayed().map(Endpoint::toString).orElse("") + ", and carried a datagram after "
                        + result.tookMs() + " ms" + (result.warning().isEmpty() ? "" : "; warning: " + result.warning())
                : "does not work: " + result.problem();
    }
}
