package dev.starling.node.profile;

import dev.starling.encoding.Multiaddr;
import dev.starling.net.tunnel.TunnelAddress;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;

/**
 * What a listening process with the profile's identity publishes to the user's other processes.
 *
 * @param command its name and process id, for messages
 * @param network identifies its set of bootstrap peers
 * @param primary whether it is the one process that is reachable through these bootstrap peers
 * @param addresses its current addresses
 * @param fixed whether the user chose its listen addresses, so that they will probably be valid again
 * @param tunnels the services that it exposes
 * @param serving the names of the services that it answers, its own and those of other processes
 */
public record RunningCommand(
        String command,
        String network,
        boolean primary,
        List<Multiaddr> addresses,
        boolean fixed,
        List<TunnelDeclaration> tunnels,
        List<String> serving) {
    String encode() throws IOException {
        Properties fields = new Properties();
        fields.setProperty("command", command);
        fields.setProperty("network", network);
        fields.setProperty("primary", String.valueOf(primary));
        fields.setProperty(
                "addresses", addresses.stream().map(Multiaddr::toString).collect(Collectors.joining(" ")));
        fields.setProperty("fixed", String.valueOf(fixed));
        fields.setProperty("serving", String.join(" ", serving));
        fields.setProperty(
                "tunnels", tunnels.stream().map(TunnelDeclaration::name).collect(Collectors.joining(" ")));
        for (TunnelDeclaration tunnel : tunnels) {
            TunnelAddress target = tunnel.target();
            fields.setProperty(
                    "target." + tunnel.name(), target.isPortOnly() ? String.valueOf(target.port()) : target.toString());
            fields.setProperty("allow." + tunnel.name(), String.join(" ", tunnel.allowed()));
            fields.setProperty("public." + tunnel.name(), String.valueOf(tunnel.everyone()));
        }
        StringWriter text = new StringWriter();
        fields.store(text, null);
        return text.toString();
    }

    static RunningCommand decode(Reader text) throws IOException {
        Properties fields = new Properties();
        fields.load(text);
        List<TunnelDeclaration> tunnels = new ArrayList<>();
        for (String name : words(fields, "tunnels")) {
            tunnels.add(new TunnelDeclaration(
                    name,
                    TunnelAddress.parse(fields.getProperty("target." + name, "")),
                    words(fields, "allow." + name),
                    Boolean.parseBoolean(fields.getProperty("public." + name))));
        }
        return new RunningCommand(
                fields.getProperty("command", ""),
                fields.getProperty("network", ""),
                Boolean.parseBoolean(fields.getProperty("primary")),
                words(fields, "addresses").stream().map(Multiaddr::parse).toList(),
                Boolean.parseBoolean(fields.getProperty("fixed")),
                List.copyOf(tunnels),
                words(fields, "serving"));
    }

    private static List<String> words(Properties fields, String key) {
        return Arrays.stream(fields.getProperty(key, "").split(" "))
                .filter(word -> !word.isEmpty())
                .toList();
    }
}
