package dev.starling.cli.transfer;

import dev.starling.cli.frame.TerminalText;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.netcheck.AddressScope;
import dev.starling.internal.host.protocol.TextStreams;
import dev.starling.transfer.Code;
import dev.starling.transfer.TransferOptions;
import dev.starling.transfer.TransitAddress;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Builds the commands that {@code send} prints for the receiver. They repeat the sender's servers, except for defaults
 * and for servers in a narrower scope than the mailbox server, which the receiver may be unable to reach.
 *
 * @param server the mailbox server, or empty for the default
 * @param relay the transit relay, or empty if it is disabled
 */
record ReceiverCommands(Optional<URI> server, Optional<TransitAddress> relay, List<Multiaddr> bootstrap) {
    /** Returns whether the mailbox server is reached only through a bootstrap peer. */
    boolean needsStarling() {
        return server.filter(TextStreams::isUrl).isPresent();
    }

    /** Returns the command for Starling. */
    String starling(Code code) {
        StringBuilder command = new StringBuilder("starling get ").append(sharedOptions());
        if (relay.isEmpty()) {
            command.append(option("--transit-helper", "none"));
        }
        bootstrap.stream()
                .filter(address -> needsStarling() || isReachable(AddressScope.of(address)))
                .forEach(address -> command.append(option("--bootstrap", address.toString())));
        return command.append(code).toString();
    }

    /** Returns the command for magic-wormhole, which has neither bootstrap peers nor the value {@code none}. */
    String wormhole(Code code) {
        return "wormhole " + sharedOptions() + "receive " + code;
    }

    private String sharedOptions() {
        return server.filter(url -> !needsStarling())
                        .map(url -> option("--relay-url", url.toString()))
                        .orElse("")
                + relay.filter(place -> !place.equals(TransferOptions.PUBLIC_RELAY))
                        .filter(place -> isReachable(AddressScope.ofHost(place.host())))
                        .map(place -> option("--transit-helper", hint(place)))
                        .orElse("");
    }

    private boolean isReachable(AddressScope scope) {
        AddressScope mailbox = server.map(url -> AddressScope.ofHost(Objects.requireNonNullElse(url.getHost(), "")))
                .orElse(AddressScope.INTERNET);
        return scope.compareTo(mailbox) <= 0;
    }

    private static String hint(TransitAddress place) {
        return "tcp:" + (place.host().contains(":") ? "[" + place.host() + "]" : place.host()) + ":" + place.port();
    }

    private static String option(String name, String value) {
        return name + " " + TerminalText.word(value) + " ";
    }
}
