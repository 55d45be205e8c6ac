package dev.starling.cli;

import dev.starling.cli.bench.BenchCommand;
import dev.starling.cli.compute.ComputeCommand;
import dev.starling.cli.compute.VolunteerCommand;
import dev.starling.cli.dht.FindCommand;
import dev.starling.cli.dht.NameCommand;
import dev.starling.cli.dht.ProvideCommand;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.group.InspectCommand;
import dev.starling.cli.group.PublishCommand;
import dev.starling.cli.group.StatusCommand;
import dev.starling.cli.group.SubscribeCommand;
import dev.starling.cli.host.CallCommand;
import dev.starling.cli.host.HostCommand;
import dev.starling.cli.host.IdentifyCommand;
import dev.starling.cli.host.PerfCommand;
import dev.starling.cli.host.PingCommand;
import dev.starling.cli.identity.ConfigCommand;
import dev.starling.cli.identity.ContactsCommand;
import dev.starling.cli.identity.FleetCommand;
import dev.starling.cli.identity.IdCommand;
import dev.starling.cli.identity.InitCommand;
import dev.starling.cli.identity.PairCommand;
import dev.starling.cli.interop.InteropCommand;
import dev.starling.cli.ipfs.IpfsCommand;
import dev.starling.cli.key.KeyCommand;
import dev.starling.cli.netcheck.NetcheckCommand;
import dev.starling.cli.seed.SeedCommand;
import dev.starling.cli.sharing.LiveGnutellaCommand;
import dev.starling.cli.sharing.LiveNapsterCommand;
import dev.starling.cli.simulate.LabCommand;
import dev.starling.cli.simulate.SimulateCommand;
import dev.starling.cli.testbed.TestbedCommand;
import dev.starling.cli.topic.ChatCommand;
import dev.starling.cli.topic.CursorsCommand;
import dev.starling.cli.topic.TopicCommand;
import dev.starling.cli.torrent.TorrentCommand;
import dev.starling.cli.torrent.TrackerCommand;
import dev.starling.cli.transfer.GetCommand;
import dev.starling.cli.transfer.SendCommand;
import dev.starling.cli.tunnel.ExposeCommand;
import dev.starling.cli.tunnel.ForwardCommand;
import dev.starling.cli.up.ServiceCommand;
import dev.starling.cli.up.UpCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The top-level commands, grouped by task. A new command needs one line here. */
final class CommandTable {
    /** The commands that the overview lists under one heading. */
    record Group(String heading, List<Commands.Entry> entries) {}

    static final List<Group> GROUPS = List.of(
            group(
                    "Reach another machine by name",
                    new Commands.Entry("init", InitCommand::new),
                    new Commands.Entry("pair", PairCommand::new),
                    new Commands.Entry("fleet", FleetCommand::new),
                    new Commands.Entry("up", UpCommand::new),
                    new Commands.Entry("status", StatusCommand::new),
                    new Commands.Entry("expose", ExposeCommand::new),
                    new Commands.Entry("forward", ForwardCommand::new),
                    new Commands.Entry(
                            "service",
                            shell -> new ServiceCommand(
                                    shell,
                                    arguments -> ConfigurationLoader.load("up", new UpCommand(shell), arguments))),
                    new Commands.Entry("id", IdCommand::new),
                    new Commands.Entry("contacts", ContactsCommand::new),
                    new Commands.Entry(
                            "config",
                            shell -> new ConfigCommand(
                                    shell,
                                    () -> ConfigurationLoader.commandVariables(shell),
                                    configuration -> ConfigurationAudit.of(shell, configuration),
                                    new ConfigurationEditor(shell)))),
            group(
                    "Send and share files",
                    new Commands.Entry("send", SendCommand::new),
                    new Commands.Entry("get", GetCommand::new, List.of("receive")),
                    new Commands.Entry("torrent", TorrentCommand::new),
                    new Commands.Entry("ipfs", IpfsCommand::new),
                    new Commands.Entry("tracker", TrackerCommand::new)),
            group(
                    "Chat and publish messages",
                    new Commands.Entry("chat", ChatCommand::new),
                    new Commands.Entry("cursors", CursorsCommand::new),
                    new Commands.Entry("topic", TopicCommand::new),
                    new Commands.Entry("subscribe", SubscribeCommand::new),
                    new Commands.Entry("publish", PublishCommand::new)),
            group(
                    "Connect to peers and diagnose",
                    new Commands.Entry("ping", PingCommand::new),
                    new Commands.Entry("identify", IdentifyCommand::new),
                    new Commands.Entry("call", CallCommand::new),
                    new Commands.Entry("perf", PerfCommand::new),
                    new Commands.Entry("netcheck", NetcheckCommand::new),
                    new Commands.Entry("inspect", InspectCommand::new)),
            group(
                    "Run a node",
                    new Commands.Entry("seed", SeedCommand::new),
                    new Commands.Entry("host", HostCommand::new),
                    new Commands.Entry("key", KeyCommand::new)),
            group(
                    "Use the DHT",
                    new Commands.Entry("find", FindCommand::new),
                    new Commands.Entry("provide", ProvideCommand::new),
                    new Commands.Entry("name", NameCommand::new)),
            group(
                    "Share computing time",
                    new Commands.Entry("compute", ComputeCommand::new),
                    new Commands.Entry("volunteer", VolunteerCommand::new)),
            group(
                    "Test and measure",
                    new Commands.Entry("testbed", TestbedCommand::new),
                    new Commands.Entry("simulate", SimulateCommand::new),
                    new Commands.Entry("lab", LabCommand::new),
                    new Commands.Entry("bench", BenchCommand::new),
                    new Commands.Entry("interop", InteropCommand::new)),
            group(
                    "Join historical networks",
                    new Commands.Entry("gnutella", LiveGnutellaCommand::new),
                    new Commands.Entry("napster", LiveNapsterCommand::new)),
            group("Set up your shell", new Commands.Entry("completion", CompletionCommand::new)));

    static final Commands COMMANDS = all();

    /** The commands that {@code starling --help} shows to a new user. */
    static final Group COMMON = new Group(
            "Common commands",
            Stream.of(
                            "send", "get", "chat", "init", "pair", "fleet", "up", "status", "expose", "forward", "seed",
                            "testbed")
                    .map(name -> Objects.requireNonNull(COMMANDS.find(name)))
                    .toList());

    private CommandTable() {}

    private static Group group(String heading, Commands.Entry... entries) {
        return new Group(heading, List.of(entries));
    }

    private static Commands all() {
        List<Commands.Entry> entries = new ArrayList<>();
        for (Group group : GROUPS) {
            entries.addAll(group.entries());
        }
        return new Commands(List.copyOf(entries));
    }
}
