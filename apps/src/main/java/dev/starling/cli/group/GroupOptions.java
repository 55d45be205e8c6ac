package dev.starling.cli.group;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.SecretFile;
import dev.starling.cli.profile.OptionTrait;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.srp.ClusterKeys;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** The options that name a group and its secret. */
final class GroupOptions {
    @Option(
            names = {"--cluster", "--group"},
            paramLabel = "NAME",
            order = 1,
            description =
                    "Name of the group; peers that give the same name and secret receive each other's messages. Required.")
    @Nullable
    String cluster;

    @ArgGroup(exclusive = true, multiplicity = "0..1")
    Secret secret = new Secret();

    @Option(
            names = "--strict",
            order = 4,
            description = "Use strict mode, in which each message is signed in full by its author."
                    + " A strict group is separate from the ordinary group of the same"
                    + " name, so all members need --strict, and only Starling peers can join.")
    boolean strict;

    /** The mutually exclusive sources of the secret. */
    static final class Secret {
        @OptionTraits(OptionTrait.RESTRICTS_ACCESS)
        @Option(
                names = "--secret",
                paramLabel = "S",
                order = 2,
                description =
                        "The group's secret, which grants full read and write access. Other users of this machine can see it in the"
                                + " process list; --secret-file and the variable STARLING_SECRET (an error if empty) avoid that. Default: the group's name,"
                                + " so anyone who knows or guesses the name can join.")
        @Nullable
        String text;

        @OptionTraits(OptionTrait.RESTRICTS_ACCESS)
        @Option(
                names = "--secret-file",
                paramLabel = "FILE",
                order = 3,
                description = "Read the group's secret from the text file FILE, ignoring trailing line breaks.")
        @Nullable
        Path file;

        Secret() {}
    }

    GroupOptions() {}

    /** Derives the group's ids and keys as the reference implementation does. */
    ClusterKeys keys(CliCommand command) {
        String name = cluster;
        if (name == null || name.isEmpty()) {
            throw command.usage("missing option --cluster NAME: specify the group's name");
        }
        ClusterKeys keys = ClusterKeys.reference(name, secretOr(name, command));
        return strict ? keys.strict() : keys;
    }

    private String secretOr(String name, CliCommand command) {
        if (secret.text != null) {
            check(command);
            return SecretFile.checked(secret.text, "--secret", command);
        }
        if (secret.file != null) {
            return SecretFile.read(secret.file, command);
        }
        String variable = SecretFile.fromEnvironment(command);
        return variable.isEmpty() ? name : variable;
    }

    void check(CliCommand command) {
        if (secret.text != null && secret.text.isEmpty()) {
            throw command.usage(
                    "--secret is empty; give a secret, or leave the option out to use the group's name as the secret");
        }
    }

    /** Other commands take the name of a room or topic as an argument, so users try that here too. */
    Optional<String> adviceForExtraArgument() {
        return cluster == null ? Optional.of("give the group's name with --cluster NAME") : Optional.empty();
    }
}
