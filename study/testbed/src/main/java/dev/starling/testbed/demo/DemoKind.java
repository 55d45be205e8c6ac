package dev.starling.testbed.demo;

import dev.starling.internal.core.util.Excerpt;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.run.Network;
import dev.starling.testbed.run.Protocol;
import dev.starling.testbed.run.Setup;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** A demonstration, with the syntax of its commands. A new one is a {@link Demo} and a line in {@link #ALL}. */
public final class DemoKind implements Protocol {
    /**
     * The syntax of a command.
     *
     * @param form the syntax for the user
     * @param pattern a regular expression for the whole command
     */
    public record Command(String form, String pattern, String effect) {}

    /** Builds a network, and runs it until it is ready. Most demonstrations have a simulator of their own, and ignore the world. */
    private interface Factory {
        Demo open(SimulatedWorld world, long seed);
    }

    public static final List<DemoKind> ALL = List.of(
            new DemoKind("nat", 2, NatDemo.COMMANDS, (_, seed) -> new NatDemo(seed)),
            new DemoKind("kademlia", KademliaDemo.PEERS, KademliaDemo.COMMANDS, (_, seed) -> new KademliaDemo(seed)),
            new DemoKind(
                    "offline",
                    OfflineDemo.FIRST_PEERS.size(),
                    OfflineDemo.COMMANDS,
                    (_, seed) -> new OfflineDemo(seed)),
            new DemoKind("gnutella", SmallMesh.PEERS, GnutellaDemo.COMMANDS, (_, seed) -> new GnutellaDemo(seed)),
            new DemoKind("gossip", GossipDemo.PEERS, GossipDemo.COMMANDS, (_, seed) -> new GossipDemo(seed)),
            new DemoKind("tree", SmallMesh.PEERS, TreeDemo.COMMANDS, (_, seed) -> new TreeDemo(seed)),
            new DemoKind("space", SpaceDemo.NAMES.size(), SpaceDemo.COMMANDS, (world, _) -> new SpaceDemo(world)));

    private static final int COMMANDS_PER_LINE_MAX = 8;
    private static final int LINE_CHARS_MAX = 200;

    private final String label;
    private final int peers;
    private final List<Command> commands;
    private final Factory factory;

    private DemoKind(String label, int peers, List<Command> commands, Factory factory) {
        this.label = label;
        this.peers = peers;
        this.commands = commands;
        this.factory = factory;
    }

    /**
     * Returns the demonstration with this name.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static DemoKind parse(String name) {
        return ALL.stream()
                .filter(kind -> kind.label.equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no demonstration " + Excerpt.quote(name)
                        + "; choose one of " + ALL.stream().map(DemoKind::label).collect(Collectors.joining(", "))));
    }

    @Override
    public Kind kind() {
        return Kind.DEMO;
    }

    @Override
    public String label() {
        return label;
    }

    /** Returns the number of peers at the start, without servers. */
    public int peers() {
        return peers;
    }

    @Override
    public String commandLine(Setup setup) {
        return "testbed run lesson-" + label + " --seed " + setup.seed();
    }

    @Override
    public List<Form> forms() {
        return commands.stream()
                .map(command -> new Form(command.form, command.effect))
                .toList();
    }

    /** Normalizes a line of up to eight commands, which semicolons separate. */
    @Override
    public String normalize(String line) {
        List<String> parts = Arrays.stream(line.split(";", -1))
                .map(part -> part.strip().replaceAll("\\s+", " "))
                .toList();
        if (line.length() > LINE_CHARS_MAX || parts.size() > COMMANDS_PER_LINE_MAX) {
            throw new IllegalArgumentException("a line may have at most " + LINE_CHARS_MAX + " characters and "
                    + COMMANDS_PER_LINE_MAX + " commands, not " + line.length() + " and " + parts.size());
        }
        for (String part : parts) {
            if (commands.stream().noneMatch(command -> part.matches(command.pattern))) {
                throw new IllegalArgumentException(whyInvalid(part));
            }
        }
        return String.join("; ", parts);
    }

    private String whyInvalid(String command) {
        String verb = command.split(" ", 2)[0];
        return commands.stream()
                .filter(known -> known.form.split(" ", 2)[0].equals(verb))
                .findFirst()
                .map(known -> "\"" + command + "\" does not fit \"" + known.form + "\". " + known.effect)
                .orElseGet(() -> "there is no command \"" + command + "\"; the commands are: "
                        + commands.stream().map(Command::form).collect(Collectors.joining(", ")));
    }

    @Override
    public Network open(Network.Context context) {
        if (!(context.world() instanceof SimulatedWorld world)) {
            throw new IllegalArgumentException("a demonstration runs only in the simulator");
        }
        return new DemoNetwork(
                label, () -> factory.open(world, context.scenario().setup().seed()));
    }
}
