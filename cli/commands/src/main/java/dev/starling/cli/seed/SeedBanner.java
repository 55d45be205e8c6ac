package dev.starling.cli.seed;

import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.frame.TextStyle;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.seed.Seed;
import dev.starling.seed.SeedService;
import dev.starling.seed.StunServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Formats a seed's services and addresses as text and as JSON.
 *
 * @param turnUserFile the file that holds the generated TURN user
 * @param announced the address of {@code --announce}
 * @param monitoring the address of the monitoring server, if enabled
 */
record SeedBanner(
        Seed seed, Optional<Path> turnUserFile, Optional<IpAddress> announced, Optional<Endpoint> monitoring) {
    JsonEvent json() {
        Endpoint bound = seed.peer().srpEndpoint();
        return new ListeningEvent(
                bound.ip().toString(),
                bound.port(),
                seed.peer().srpId().hex(),
                seed.peer().peerId().toString(),
                seed.endpoints().stream()
                        .map(each -> Multiaddr.of(each, "udp").toString())
                        .toList(),
                seed.runs(SeedService.RELAY) ? Optional.of(addresses()) : Optional.empty(),
                seed.runs(SeedService.STUN) ? Optional.of(texts(announcedReflectors())) : Optional.empty(),
                Optional.of(browserAddresses()).filter(all -> !all.isEmpty()),
                mailbox(),
                transit(),
                turn().map(url -> new TurnFields(List.of(url))),
                metricsUrl());
    }

    private Optional<String> turn() {
        return seed.runs(SeedService.TURN) ? Optional.of("turn:" + seed.turnAddress()) : Optional.empty();
    }

    private Optional<String> mailbox() {
        return seed.mailboxes().map(_ -> seed.mailboxUrl().toString());
    }

    private Optional<String> transit() {
        return seed.transit().map(_ -> "tcp:" + seed.transitAddress());
    }

    /** Returns the addresses as names and values in turn.  */
    String[] logFields() {
        List<String> fields = new ArrayList<>(List.of(
                "peer", seed.peer().peerId().toString(), "bootstrap", String.join(",", texts(seed.endpoints()))));
        if (seed.runs(SeedService.RELAY)) {
            fields.addAll(List.of("relay", String.join(",", addresses())));
        }
        if (seed.runs(SeedService.STUN)) {
            fields.addAll(List.of("stun", String.join(",", texts(announcedReflectors()))));
        }
        turn().ifPresent(value -> fields.addAll(List.of("turn", value)));
        mailbox().ifPresent(value -> fields.addAll(List.of("mailbox", value)));
        transit().ifPresent(value -> fields.addAll(List.of("transit", value)));
        metricsUrl().ifPresent(url -> fields.addAll(List.of("metrics", url)));
        return fields.toArray(String[]::new);
    }

    private Optional<String> metricsUrl() {
        return monitoring.map(at -> "http://" + at + "/metrics");
    }

    String text(TextStyle paint) {
        StringBuilder text = new StringBuilder()
                .append(paint.strong("seed " + seed.peer().peerId() + " listens on "
                        + seed.peer().srpEndpoint()))
                .append('\n')
                .append(paint.faint(
                        "others join with  --bootstrap " + seed.endpoints().getFirst() + "  (press Ctrl-C to stop)"));
        if (seed.runs(SeedService.RELAY)) {
            text.append("\nto use it without flags, run once on each machine:  starling init ")
                    .append(initArgument());
            text.append("\nlibp2p relay at ").append(String.join(", ", addresses()));
        }
        if (seed.runs(SeedService.STUN)) {
            text.append("\nanswers STUN at ").append(String.join(", ", texts(announcedReflectors())));
        }
        turn().ifPresent(url -> text.append("\nTURN server at ").append(url));
        turnUserFile.ifPresent(
                file -> text.append(", user and password in ").append(TerminalText.inline(file.toString())));
        browserAddresses()
                .forEach(address -> text.append("\nbrowsers connect at ").append(address));
        String flags = mailbox().map(url -> " --relay-url " + url).orElse("")
                + transit().map(hint -> " --transit-helper " + hint).orElse("");
        if (!flags.isEmpty()) {
            text.append("\nsend files with: starling send FILE").append(flags);
        }
        metricsUrl().ifPresent(url -> text.append("\nmetrics at ").append(url));
        if (seed.endpoints().stream().filter(each -> !each.ip().isLoopback()).count() > 1) {
            text.append(
                            "\nthis machine has several addresses, and UDP ports other than those of STUN and TURN may respond")
                    .append(
                            " from another than the client has used; name one with --listen if clients get no response");
        }
        return text.toString();
    }

    /** Shells take the brackets of an IPv6 address for a pattern, and cmd.exe knows only double quotes. */
    private String initArgument() {
        Endpoint best = seed.endpoints().getFirst();
        return best.ip().v4() ? best.toString() : "\"" + best + "\"";
    }

    private List<String> addresses() {
        return relayAddresses(/* browsers= */ false);
    }

    private List<String> browserAddresses() {
        return relayAddresses(/* browsers= */ true);
    }

    private List<String> relayAddresses(boolean browsers) {
        return seed.relayAddresses().stream()
                .filter(address -> address.has(MultiaddrProtocol.WEBRTC_DIRECT) == browsers)
                .map(Multiaddr::toString)
                .toList();
    }

    private List<Endpoint> announcedReflectors() {
        return seed.stun().map(StunServer::boundEndpoints).orElse(List.of()).stream()
                .map(bound -> new Endpoint(announced.orElse(bound.ip()), bound.port()))
                .distinct()
                .toList();
    }

    private static List<String> texts(List<Endpoint> endpoints) {
        return endpoints.stream().map(Endpoint::toString).toList();
    }

    record ListeningEvent(
            String address,
            int port,
            String peerId,
            String libp2pPeerId,
            List<String> addrs,
            Optional<List<String>> relay,
            Optional<List<String>> stun,
            Optional<List<String>> webrtc,
            Optional<String> mailbox,
            Optional<String> transit,
            Optional<TurnFields> turn,
            Optional<String> metrics)
            implements JsonEvent {}

    record TurnFields(List<String> urls) {}
}
