package dev.starling.node.profile;

import dev.starling.encoding.Multiaddr;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;

/**
 * What a process of a profile publishes to the others.
 *
 * @param command its name and process id, for messages
 * @param network identifies its set of bootstrap peers
 * @param primary whether it is the host, which is reachable through these bootstrap peers
 * @param addresses its current addresses
 * @param fixed whether the user chose its listen addresses, so that they will probably be valid again
 * @param socket the file name of its control socket, or an empty string if it has none
 * @param protocol the newest version of the control protocol that it knows
 */
public record RunningCommand(
        String command,
        String network,
        Rank rank,
        boolean primary,
        List<Multiaddr> addresses,
        boolean fixed,
        String socket,
        int protocol) {
    /** A process's claim to be the host, in ascending order. */
    public enum Rank {
        /** It only dials. */
        CLIENT,
        /** It ends by itself, or is used interactively. */
        SHORT,
        /** It offers a service until it is stopped. */
        LASTING,
        /** It is {@code starling up}. */
        UP
    }

    String encode() throws IOException {
        Properties fields = new Properties();
        fields.setProperty("command", command);
        fields.setProperty("network", network);
        fields.setProperty("rank", rank.name());
        fields.setProperty("primary", String.valueOf(primary));
        fields.setProperty(
                "addresses", addresses.stream().map(Multiaddr::toString).collect(Collectors.joining(" ")));
        fields.setProperty("fixed", String.valueOf(fixed));
        fields.setProperty("socket", socket);
        fields.setProperty("protocol", String.valueOf(protocol));
        StringWriter text = new StringWriter();
        fields.store(text, null);
        return text.toString();
    }

    static RunningCommand decode(Reader text) throws IOException {
        Properties fields = new Properties();
        fields.load(text);
        return new RunningCommand(
                fields.getProperty("command", ""),
                fields.getProperty("network", ""),
                Rank.valueOf(fields.getProperty("rank", Rank.SHORT.name())),
                Boolean.parseBoolean(fields.getProperty("primary")),
                Arrays.stream(fields.getProperty("addresses", "").split(" "))
                        .filter(word -> !word.isEmpty())
                        .map(Multiaddr::parse)
                        .toList(),
                Boolean.parseBoolean(fields.getProperty("fixed")),
                fields.getProperty("socket", ""),
                Integer.parseInt(fields.getProperty("protocol", "0")));
    }
}
