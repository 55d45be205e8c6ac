package dev.starling.cli.address;

import dev.starling.encoding.Multiaddr;
import dev.starling.node.profile.Contacts;
import dev.starling.reach.Ticket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Lets {@code --bootstrap} name a contact or a ticket, which stands for that peer's addresses and bootstrap peers. */
public final class NamedBootstrapPeers {
    private static final String OPTION = "--bootstrap";

    private NamedBootstrapPeers() {}

    /** Returns the arguments with such values replaced, if the command takes libp2p bootstrap peers. */
    public static List<String> expand(CommandSpec command, List<String> arguments, Map<String, String> environment) {
        OptionSpec option = command.optionsMap().get(OPTION);
        if (option == null || !List.of(option.auxiliaryTypes()).contains(Multiaddr.class)) {
            return arguments;
        }
        List<String> all = new ArrayList<>();
        int end = arguments.contains("--") ? arguments.indexOf("--") : arguments.size();
        int at = 0;
        while (at < end) {
            String argument = arguments.get(at);
            int words = argument.equals(OPTION) && at + 1 < end ? 2 : 1;
            List<String> replacement = List.of();
            if (words == 2) {
                replacement = addresses(arguments.get(at + 1), environment);
            } else if (argument.startsWith(OPTION + "=")) {
                replacement = addresses(argument.substring(OPTION.length() + 1), environment);
            }
            all.addAll(replacement.isEmpty() ? arguments.subList(at, at + words) : replacement);
            at += words;
        }
        all.addAll(arguments.subList(end, arguments.size()));
        return all;
    }

    private static List<String> addresses(String value, Map<String, String> environment) {
        Optional<Ticket> named = Ticket.isTicket(value) ? Optional.of(Ticket.parse(value)) : Optional.empty();
        if (Contacts.isName(value)) {
            named = Contacts.read(environment).named(value);
        }
        return named.stream()
                .flatMap(ticket -> Stream.concat(
                        ticket.addresses().stream().map(address -> address.withPeerId(ticket.peerId())),
                        ticket.bootstrap().stream()))
                .map(address -> OPTION + "=" + address)
                .toList();
    }
}
