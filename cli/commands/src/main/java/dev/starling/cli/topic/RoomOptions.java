package dev.starling.cli.topic;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.cli.session.Admission;
import dev.starling.cli.session.DiscoveryOptions;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.SecretOptions;
import dev.starling.cli.space.SpaceSession;
import dev.starling.cli.transfer.ContactTarget;
import dev.starling.node.profile.IdentityUse;
import dev.starling.node.profile.NameFolder;
import java.security.SecureRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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

    @OptionTraits({})
    @Option(
            names = "--space",
            paramLabel = "SPACE",
            order = 1,
            description = "Use the room of this space, in which names are verified; see 'starling space'.")
    @Nullable
    String space;

    RoomOptions() {}

    /** Opens the session of a room in a space, and refuses the options that do not apply there. */
    SpaceSession openSpace(
            CliCommand command,
            Console console,
            HostSettings settings,
            DiscoveryOptions network,
            String... inapplicable) {
        for (String option : Stream.concat(Stream.of("--open", "--ephemeral"), Stream.of(inapplicable))
                .toList()) {
            if (ContactTarget.isTyped(command, option)) {
                throw command.usage(option + " does not apply to --space; leave out one of the two");
            }
        }
        return new SpaceSession(command, console, settings.as(IdentityUse.SERVER), network);
    }

    /** Returns the password of a space's page. A configured secret belongs to other rooms, whose users must not act as this member. */
    String pagePassword(CliCommand command) {
        return ContactTarget.isTyped(command, "--secret-file")
                ? secret.given(command).flatMap(Admission::secret).orElseThrow()
                : NameFolder.newSecret(new SecureRandom());
    }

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
