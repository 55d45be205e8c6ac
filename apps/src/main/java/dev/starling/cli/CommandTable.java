package dev.starling.cli;

import static dev.starling.cli.profile.ProfileUse.GROUP;
import static dev.starling.cli.profile.ProfileUse.HOST;
import static dev.starling.cli.profile.ProfileUse.NONE;
import static dev.starling.cli.profile.ProfileUse.TRANSFER;
import static dev.starling.cli.profile.ProfileUse.using;
import static dev.starling.cli.profile.SharedKey.BOOTSTRAP;
import static dev.starling.cli.profile.SharedKey.DELEGATED_ROUTER;
import static dev.starling.cli.profile.SharedKey.ICE;
import static dev.starling.cli.profile.SharedKey.KEY;
import static dev.starling.cli.profile.SharedKey.RELAY_URL;
import static dev.starling.cli.profile.SharedKey.TURN;

import dev.starling.cli.dht.FindCommand;
import dev.starling.cli.dht.NameCommand;
import dev.starling.cli.dht.ProvideCommand;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.group.GroupsCommand;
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
import dev.starling.cli.profile.ProfileUse;
import dev.starling.cli.seed.SeedCommand;
import dev.starling.cli.space.SpaceCommand;
import dev.starling.cli.topic.ChatCommand;
import dev.starling.cli.topic.CursorsCommand;
import dev.starling.cli.topic.RoomsCommand;
import dev.starling.cli.topic.TopicCommand;
import dev.starling.cli.torrent.TorrentCommand;
import dev.starling.cli.torrent.TrackerCommand;
import dev.starling.cli.transfer.GetCommand;
import dev.starling.cli.transfer.SendCommand;
import dev.starling.cli.tunnel.ExposeCommand;
import dev.starling.cli.tunnel.ForwardCommand;
import dev.starling.cli.up.ServiceCommand;
import dev.starling.cli.up.UpCommand;
import dev.starling.study.bench.BenchCommand;
import dev.starling.study.compute.ComputeCommand;
import dev.starling.study.compute.VolunteerCommand;
import dev.starling.study.sharing.LiveGnutellaCommand;
import dev.starling.study.sharing.LiveNapsterCommand;
import dev.starling.study.simulate.LabCommand;
import dev.starling.study.simulate.SimulateCommand;
import dev.starling.study.testbed.TestbedCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The top-level commands, grouped by task. A new command needs one line here, and its name in launcher/profiles.sh. */
final class CommandTable {
    /** The commands that the overview lists under one heading. */
    record Group(String heading, List<Row> rows) {
        List<Commands.Entry> entries() {
            return rows.stream().map(Row::entry).toList();
        }
    }

    record Row(Commands.Entry entry, ProfileUse profileUse) {}

    static final List<Group> GROUPS = List.of(
            group(
                    "Reach another machine by name",
                    command("init", NONE, InitCommand::new),
                    command("pair", using(BOOTSTRAP, KEY, RELAY_URL), PairCommand::new),
                    command("fleet", using(BOOTSTRAP, RELAY_URL), FleetCommand::new),
                    command("up", HOST, UpCommand::new),
                    command("status", NONE, StatusCommand::new),
                    command("expose", HOST, ExposeCommand::new),
                    command("forward", HOST, ForwardCommand::new),
                    command(
                            "service",
                            NONE,
                            shell -> new ServiceCommand(
                                    shell,
                                    arguments -> ConfigurationLoader.load("up", new UpCommand(shell), arguments))),
                    command("id", using(BOOTSTRAP, KEY), IdCommand::new),
                    command(
                            "contacts",
                            NONE,
                            shell -> new ContactsCommand(
                                    shell, () -> CommandModel.tree(shell).getCommandSpec())),
                    command(
                            "config",
                            NONE,
                            shell -> new ConfigCommand(
                                    shell,
                                    () -> ConfigurationLoader.commandVariables(shell),
                                    configuration -> ConfigurationAudit.of(shell, configuration),
                                    new ConfigurationEditor(shell)))),
            group(
                    "Send and share files",
                    command("send", TRANSFER, SendCommand::new),
                    command("get", TRANSFER, GetCommand::new, "receive"),
                    command("torrent", NONE, TorrentCommand::new),
                    command("ipfs", HOST.and(DELEGATED_ROUTER), IpfsCommand::new),
                    command("tracker", NONE, TrackerCommand::new)),
            group(
                    "Chat and publish messages",
                    command("chat", HOST, ChatCommand::new),
                    command("cursors", HOST.and(ICE), CursorsCommand::new),
                    command("rooms", NONE, RoomsCommand::new),
                    command("space", HOST, SpaceCommand::new),
                    command("topic", HOST, TopicCommand::new),
                    command("subscribe", GROUP, SubscribeCommand::new),
                    command("publish", GROUP, PublishCommand::new),
                    command("groups", NONE, GroupsCommand::new)),
            group(
                    "Connect to peers and diagnose",
                    command("ping", HOST, PingCommand::new),
                    command("identify", HOST, IdentifyCommand::new),
                    command("call", HOST, CallCommand::new),
                    command("perf", HOST, PerfCommand::new),
                    command("netcheck", using(BOOTSTRAP, TURN).onlySeeds(), NetcheckCommand::new),
                    command("inspect", NONE, InspectCommand::new)),
            group(
                    "Run a node",
                    command("seed", NONE, SeedCommand::new),
                    command("host", HOST, HostCommand::new),
                    command("key", NONE, KeyCommand::new)),
            group(
                    "Use the DHT",
                    command("find", HOST, FindCommand::new),
                    command("provide", HOST, ProvideCommand::new),
                    command("name", HOST, NameCommand::new)),
            group(
                    "Share computing time",
                    command("compute", HOST.onlySeeds(), ComputeCommand::new),
                    command("volunteer", HOST.onlySeeds(), VolunteerCommand::new)),
            group(
                    "Test and measure",
                    command("testbed", NONE, TestbedCommand::new),
                    command("simulate", NONE, SimulateCommand::new),
                    command("lab", NONE, LabCommand::new),
                    command("bench", NONE, BenchCommand::new),
                    command("interop", NONE, InteropCommand::new)),
            group(
                    "Join historical networks",
                    command("gnutella", NONE, LiveGnutellaCommand::new),
                    command("napster", NONE, LiveNapsterCommand::new)),
            group("Set up your shell", command("completion", NONE, CompletionCommand::new)));

    static final Commands COMMANDS = all();

    /** The commands that {@code starling --help} shows to a new user. */
    static final Group COMMON = new Group(
            "Common commands",
            Stream.of(
                            "send", "get", "chat", "init", "pair", "fleet", "up", "status", "expose", "forward", "seed",
                            "testbed")
                    .map(name -> Objects.requireNonNull(find(name)))
                    .toList());

    private CommandTable() {}

    /** Returns the keys for all commands that a top-level command and its actions use. */
    static ProfileUse profileUse(String name) {
        Row row = find(name);
        return row == null ? NONE : row.profileUse();
    }

    /** Returns whether a command's actions share its table of the configuration file and its variables, instead of having their own. */
    static boolean hasOneTable(String name) {
        return List.of("key", "lab", "testbed").contains(name);
    }

    private static @Nullable Row find(String name) {
        for (Group group : GROUPS) {
            for (Row row : group.rows()) {
                if (row.entry().name().equals(name)) {
                    return row;
                }
            }
        }
        return null;
    }

    private static Row command(
            String name, ProfileUse profileUse, Function<Shell, CliCommand> make, String... aliases) {
        return new Row(new Commands.Entry(name, make, List.of(aliases)), profileUse);
    }

    private static Group group(String heading, Row... rows) {
        return new Group(heading, List.of(rows));
    }

    private static Commands all() {
        List<Commands.Entry> entries = new ArrayList<>();
        for (Group group : GROUPS) {
            entries.addAll(group.entries());
        }
        return new Commands(List.copyOf(entries));
    }
}
