package dev.starling.testbed.demo;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The demonstrations, with the syntax of their commands. */
public enum DemoKind {
    NAT,
    KADEMLIA,
    OFFLINE,
    GNUTELLA,
    GOSSIP,
    TREE;

    private static final int COMMANDS_PER_LINE_MAX = 8;
    private static final int LINE_CHARS_MAX = 200;

    /**
     * The syntax of a command.
     *
     * @param form the syntax for the user
     * @param pattern a regular expression for the whole command
     */
    public record Command(String form, String pattern, String effect) {}

    /**
     * Returns the demonstration with this name.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static DemoKind parse(String name) {
        return Arrays.stream(values())
                .filter(kind -> kind.label().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no demonstration \"" + name
                        + "\"; choose nat, kademlia, offline, gnutella, gossip or tree"));
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public List<Command> commands() {
        return switch (this) {
            case NAT -> NatDemo.COMMANDS;
            case KADEMLIA -> KademliaDemo.COMMANDS;
            case OFFLINE -> OfflineDemo.COMMANDS;
            case GNUTELLA -> GnutellaDemo.COMMANDS;
            case GOSSIP -> GossipDemo.COMMANDS;
            case TREE -> TreeDemo.COMMANDS;
        };
    }

    /** Returns the number of peers at the start, without servers. */
    public int peers() {
        return switch (this) {
            case NAT -> 2;
            case KADEMLIA -> KademliaDemo.PEERS;
            case OFFLINE -> OfflineDemo.FIRST_PEERS.size();
            case GNUTELLA, TREE -> SmallMesh.PEERS;
            case GOSSIP -> GossipDemo.PEERS;
        };
    }

    Demo open(long seed) {
        return switch (this) {
            case NAT -> new NatDemo(seed);
            case KADEMLIA -> new KademliaDemo(seed);
            case OFFLINE -> new OfflineDemo(seed);
            case GNUTELLA -> new GnutellaDemo(seed);
            case GOSSIP -> new GossipDemo(seed);
            case TREE -> new TreeDemo(seed);
        };
    }

    /**
     * Splits a line at its semicolons into commands, and each command into words.
     *
     * @throws IllegalArgumentException if a command is invalid, naming the valid forms
     */
    public List<List<String>> split(String line) {
        List<String> parts = Arrays.stream(line.split(";", -1))
                .map(part -> part.strip().replaceAll("\\s+", " "))
                .toList();
        if (line.length() > LINE_CHARS_MAX || parts.size() > COMMANDS_PER_LINE_MAX) {
            throw new IllegalArgumentException("a line may have at most " + LINE_CHARS_MAX + " characters and "
                    + COMMANDS_PER_LINE_MAX + " commands, not " + line.length() + " and " + parts.size());
        }
        for (String part : parts) {
            if (commands().stream().noneMatch(command -> part.matches(command.pattern))) {
                throw new IllegalArgumentException("there is no command \"" + part + "\"; the commands are: "
                        + commands().stream().map(Command::form).collect(Collectors.joining(", ")));
            }
        }
        return parts.stream().map(part -> List.of(part.split(" ", -1))).toList();
    }
}
