package dev.starling.cli.group;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.cli.session.Admission;
import dev.starling.cli.session.SecretOptions;
import dev.starling.cli.session.SrpNetworkOptions;
import dev.starling.node.profile.NameFolder;
import dev.starling.peer.GroupKeys;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that name a group, its secret and its format. */
final class GroupOptions {
    /**
     * The group that the options select.
     *
     * @param arguments the options that name the group and its format, quoted for a shell
     */
    record Group(GroupKeys keys, Admission admission, String arguments) {
        /** Returns the shell command with which another peer subscribes. It carries a generated secret. */
        String invitation(SrpNetworkOptions network) {
            return admission.invitation("subscribe " + arguments + " " + network.bootstrapArguments());
        }
    }

    @Option(
            names = {"--cluster", "--group"},
            paramLabel = "NAME",
            order = 1,
            description =
                    "Name of the group; peers that give the same name and secret receive each other's messages. Required.")
    @Nullable
    String cluster;

    @Mixin
    private final SecretOptions secret = new SecretOptions();

    @OptionTraits({})
    @Option(
            names = "--reference",
            order = 3,
            description =
                    "Use the weaker format of SRP's reference implementation, as --open does, so that its peers can"
                            + " join. It proves no sender.")
    private boolean reference;

    @Option(
            names = "--strict",
            order = 4,
            description = "With --open or --reference, select a separate group that only Starling peers can join, and"
                    + " that proves each sender as the default does.")
    private boolean strict;

    GroupOptions() {}

    String name(CliCommand command) {
        String name = cluster;
        if (name == null || name.isEmpty()) {
            throw command.usage("missing option --cluster NAME: specify the group's name");
        }
        return name;
    }

    /** Derives the group's keys. The first use of a name generates its secret, unless the options give one. */
    Group resolve(CliCommand command, Console console, @Nullable Path state) {
        String name = name(command);
        Admission admission = secret.resolve(command, console, NameFolder.Kind.GROUP, name, state);
        String text = admission.secret().orElse(name);
        GroupKeys keys =
                reference || admission.isOpen() ? GroupKeys.reference(name, text) : GroupKeys.derive(name, text);
        String arguments = "--cluster " + TerminalText.word(name) + (reference ? " --reference" : "")
                + (strict ? " --strict" : "");
        return new Group(strict ? keys.strict() : keys, admission, arguments);
    }

    void check(CliCommand command) {
        secret.check(command);
    }

    /** Other commands take the name of a room or topic as an argument, so users try that here too. */
    Optional<String> adviceForExtraArgument() {
        return cluster == null ? Optional.of("give the group's name with --cluster NAME") : Optional.empty();
    }
}
