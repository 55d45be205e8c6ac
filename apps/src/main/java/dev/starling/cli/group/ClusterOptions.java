package dev.starling.cli.group;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.SecretFile;
import dev.starling.srp.ClusterKeys;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** Which group, and its secret. */
final class ClusterOptions {
    @Option(names = "--cluster", paramLabel = "NAME", order = 1, description = "The group's name.")
    @Nullable
    String cluster;

    @ArgGroup(exclusive = true, multiplicity = "0..1")
    Secret secret = new Secret();

    @Option(
            names = "--strict",
            order = 4,
            description = "The strict group of that name: every byte is signed by its author. Starling peers only.")
    boolean strict;

    /** One of them. */
    static final class Secret {
        @Option(
                names = "--secret",
                paramLabel = "S",
                order = 2,
                description = "The group's secret: who has it reads and writes everything. Other users of this machine"
                        + " can see it in the list of processes; --secret-file and the variable STARLING_SECRET do"
                        + " not show it. Without any secret the name is the secret, which hides nothing from those"
                        + " who know or guess the name.")
        @Nullable
        String text;

        @Option(
                names = "--secret-file",
                paramLabel = "FILE",
                order = 3,
                description = "The secret is the content of FILE, a text, without the line ends behind it.")
        @Nullable
        Path file;

        Secret() {}
    }

    ClusterOptions() {}

    /** The ids and keys, as the reference derives them. */
    ClusterKeys keys(CliCommand command) {
        String name = cluster;
        if (name == null || name.isEmpty()) {
            throw command.usage("which group? Say --cluster NAME");
        }
        ClusterKeys keys = ClusterKeys.derive(name, secretOr(name, command));
        return strict ? keys.strict() : keys;
    }

    private String secretOr(String name, CliCommand command) {
        if (secret.text != null) {
            if (secret.text.isEmpty()) {
                throw command.usage("--secret is empty; leave it out to use the name as the secret");
            }
            return SecretFile.checked(secret.text, "--secret", command);
        }
        if (secret.file != null) {
            return SecretFile.read(secret.file, command);
        }
        String variable = SecretFile.fromEnvironment(command);
        return variable.isEmpty() ? name : variable;
    }
}
