package dev.starling.cli.topic;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.SecretOptions;
import dev.starling.node.profile.NameFolder;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that decide who may join a room, and whether this machine stores it. */
final class RoomOptions {
    @Mixin
    private final SecretOptions secret = new SecretOptions();

    @OptionTraits({})
    @Option(
            names = "--ephemeral",
            order = 29,
            description = "Keep the room only in memory. Default: it is stored; see 'starling rooms'.")
    private boolean ephemeral;

    RoomOptions() {}

    void check(CliCommand command, HostSettings settings) {
        secret.check(command);
        if (ephemeral && settings.state() != null) {
            throw command.usage("--ephemeral stores nothing, but --state names a folder; leave out one of them");
        }
    }

    /** Returns the room of this name, which the caller must close after its peer. */
    LocalRoom open(CliCommand command, Console console, HostSettings settings, String name) {
        return new LocalRoom(
                command.shell(),
                console,
                name,
                secret.resolve(command, console, NameFolder.Kind.ROOM, name, settings.state()),
                settings,
                ephemeral);
    }
}
