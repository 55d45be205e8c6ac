package dev.starling.cli.session;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.SecretFile;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.profile.OptionTrait;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.node.profile.NameFolder;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that decide who may join a room, a group or a job. Without them, each name has a generated secret in the user's profile. */
public final class SecretOptions {
    @OptionTraits(OptionTrait.RESTRICTS_ACCESS)
    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            order = 2,
            description = "Read the secret from FILE. Default: the variable STARLING_SECRET, which an invitation sets,"
                    + " or else a generated one.")
    private @Nullable Path file;

    @OptionTraits({})
    @Option(names = "--open", order = 2, description = "Use no secret, and admit everyone who knows the name.")
    private boolean open;

    public SecretOptions() {}

    /** Refuses options that contradict each other. */
    public void check(CliCommand command) {
        if (open && (file != null || command.shell().environment().containsKey(SecretFile.VARIABLE))) {
            throw command.usage("--open uses no secret, but " + (file != null ? "--secret-file" : SecretFile.VARIABLE)
                    + " gives one; leave out one of them");
        }
    }

    /** Returns the admission that the options or the environment name, without using the profile. */
    public Optional<Admission> given(CliCommand command) {
        check(command);
        if (open) {
            return Optional.of(new Admission(Optional.empty(), Admission.Source.OPEN));
        }
        if (file != null) {
            return Optional.of(new Admission(Optional.of(SecretFile.read(file, command)), Admission.Source.CHOSEN));
        }
        return SecretFile.variable(command)
                .map(secret -> new Admission(
                        Optional.of(secret),
                        NameFolder.isGenerated(secret) ? Admission.Source.GENERATED : Admission.Source.CHOSEN));
    }

    /**
     * Returns the admission for a name. Unless one is {@linkplain #given given}, that is the name's secret in the profile, which the
     * first use generates. An invitation's secret is stored too.
     *
     * @param state a state folder, which gets its own copy of the secret, because its data cannot be opened without that
     * @throws CommandFailed if a stored secret is needed but cannot be used
     */
    public Admission resolve(
            CliCommand command, Console console, NameFolder.Kind kind, String name, @Nullable Path state) {
        Supplier<NameFolder> profile =
                () -> new NameFolder(UserFolders.required(command.shell().environment()), kind, name);
        NameFolder own = state == null ? null : new NameFolder(new UserFolders(state, state), kind, name);
        Optional<Admission> given = given(command);
        if (given.isPresent()) {
            if (given.get().source() == Admission.Source.GENERATED) {
                remember(given.get().secret().orElseThrow(), own == null ? profile : () -> own, console);
            }
            return given.get();
        }
        try {
            String fresh = NameFolder.newSecret(new SecureRandom());
            String offered =
                    own != null && own.hasHadSecret() ? fresh : profile.get().secretOr(fresh);
            String secret = own == null ? offered : own.secretOr(offered);
            return new Admission(
                    Optional.of(secret), secret.equals(fresh) ? Admission.Source.NEW : Admission.Source.STORED);
        } catch (PeerException e) {
            throw new CommandFailed("there is no usable secret for the " + kind.noun() + " " + TerminalText.word(name)
                    + ": " + e.getMessage() + ", or name a secret with --secret-file");
        }
    }

    private static void remember(String secret, Supplier<NameFolder> place, Console console) {
        try {
            NameFolder folder = place.get();
            if (!folder.remember(secret)) {
                console.note(
                        "you also know another " + folder.kind().noun() + " named " + TerminalText.word(folder.name())
                                + ", so the name alone no longer selects one; the command without a secret says how to choose");
            }
        } catch (PeerException e) {
            console.note("joining again will need the invitation, because its secret is not stored: " + e.getMessage());
        }
    }
}
