package dev.starling.cli.seed;

import dev.starling.cli.address.IpAddressConverter;
import dev.starling.cli.frame.Audited;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.SecretFile;
import dev.starling.cli.profile.OptionTrait;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.config.AllowList;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.core.Subnet;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.seed.Seed;
import dev.starling.seed.SeedOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of a seed's TURN server. */
final class TurnOptions {

    @Option(
            names = "--turn",
            order = 22,
            description =
                    "Also run a TURN server on the STUN port. Its users come from --all, --turn-user, --turn-secret-file or --turn-credentials-file.")
    private boolean wanted;

    @OptionTraits({OptionTrait.RESTRICTS_ACCESS, OptionTrait.RELOADABLE})
    @Option(
            names = "--turn-user",
            paramLabel = "NAME:PASSWORD",
            order = 23,
            description =
                    "Credentials of a TURN user; may be repeated. Other users of this machine can see them in the process list.")
    private List<String> users = new ArrayList<>();

    @OptionTraits({OptionTrait.RESTRICTS_ACCESS, OptionTrait.RELOADABLE})
    @Option(
            names = "--turn-secret-file",
            paramLabel = "FILE",
            order = 24,
            description =
                    "Accept time-limited TURN credentials that a web server derives from the shared secret in FILE.")
    private @Nullable Path secret;

    @Option(
            names = "--turn-address",
            paramLabel = "IP",
            order = 25,
            converter = IpAddressConverter.class,
            description =
                    "The public IP address of the TURN server. Default: the address given to --announce or --listen, or else this machine's only public one.")
    private @Nullable IpAddress address;

    @Option(
            names = "--turn-credentials-file",
            paramLabel = "FILE",
            order = 33,
            description =
                    "Write a generated TURN user to FILE as NAME:PASSWORD, readable only by its owner; it lasts as long as the seed's identity.")
    private @Nullable Path credentialsFile;

    @OptionTraits({})
    @Option(
            names = "--turn-private-network",
            paramLabel = "NETWORK",
            split = ",",
            order = 34,
            converter = NetworkConverter.class,
            description =
                    "Let every TURN client reach the machines of this private network (CIDR); may be repeated. Default: none.")
    private List<Subnet> privateNetworks = new ArrayList<>();

    TurnOptions() {}

    boolean wanted(boolean all) {
        return wanted || all;
    }

    /** Validates the options' syntax and combinations. */
    void check(CliCommand command, boolean all) {
        if (!wanted(all) && (!users.isEmpty() || secret != null || address != null)) {
            throw command.usage(
                    "--turn-user, --turn-secret-file and --turn-address require --turn; add --turn or --all, or remove these options");
        }
        if (!wanted(all) && !privateNetworks.isEmpty()) {
            throw command.usage("--turn-private-network requires --turn; add --turn or --all, or remove this option");
        }

        if (users.isEmpty() && secret == null && command.configuration().provides("--turn-user")) {
            throw command.usage(
                    "--turn-user has no entries, which would enable a generated user; add an entry, or remove the setting");
        }
        for (String user : users) {
            int colon = user.indexOf(':');
            if (colon < 1 || colon == user.length() - 1) {
                // The value is not quoted, because it may be a password.
                String missing = colon < 0 ? "colon" : colon == 0 ? "name" : "password";
                throw command.usage("--turn-user takes a name and a password, such as ann:7fQe2x, but value number "
                        + (users.indexOf(user) + 1) + " has no " + missing);
            }
        }
    }

    /** Sets the private networks and the public address of the server that listens at this endpoint. */
    void apply(CliCommand command, SeedOptions seed, Endpoint listen, Optional<IpAddress> announced) {
        seed.turnAddress(address == null && announced.isPresent() ? announced.get() : own(command, listen));
        privateNetworks.forEach(seed::turnPrivateNetwork);
    }

    /** Returns the users of the checked options, and reads the secret. */
    ServiceSettings.TurnAccounts accounts(CliCommand command) {
        Map<String, String> passwords = new LinkedHashMap<>();
        for (String user : users) {
            int colon = user.indexOf(':');
            passwords.put(user.substring(0, colon), user.substring(colon + 1));
        }
        return new ServiceSettings.TurnAccounts(
                passwords, Optional.ofNullable(secret).map(file -> SecretFile.read(file, command)));
    }

    static final class NetworkConverter implements ITypeConverter<Subnet>, Audited {
        @Override
        public Subnet convert(String text) {
            try {
                return AllowList.network(text.strip());
            } catch (IllegalArgumentException invalid) {
                throw new TypeConversionException("it must be a network such as 192.168.1.0/24, not \"" + text + "\"");
            }
        }
    }

    /** Returns whether the options give some client a means to log in. */
    boolean hasUsers() {
        return !users.isEmpty() || secret != null || credentialsFile != null;
    }

    /** Writes the generated user to the credentials file if there are both, and then returns that file. */
    Optional<Path> saveGeneratedUser(Seed seed) {
        Map<String, String> generated = users.isEmpty() ? seed.turnUsers() : Map.of();
        Path file = credentialsFile;
        if (file == null || generated.isEmpty()) {
            return Optional.empty();
        }
        generated.forEach((name, password) -> writePrivately(file, name + ":" + password + "\n"));
        return Optional.of(file);
    }

    private static void writePrivately(Path file, String text) {
        try {
            Path target = file.toAbsolutePath();
            if (Files.exists(target) && !Files.isRegularFile(target)) {
                throw new IOException("it is not a regular file");
            }
            StagedFile.replace(target, text.getBytes(StandardCharsets.UTF_8), StagedFile.Access.OWNER_ONLY);
        } catch (IOException e) {
            throw new CommandFailed("cannot write the TURN credentials to " + file + ": " + FileProblems.text(e)
                    + "; give --turn-credentials-file a file in a writable folder");
        }
    }

    private IpAddress own(CliCommand command, Endpoint listen) {
        if (address != null) {
            return address;
        }
        if (!listen.ip().isWildcard()) {
            return listen.ip();
        }
        CommandEnvironment worlds = command.shell().worlds();
        List<IpAddress> all =
                worlds.ownAddresses().stream().filter(ip -> !ip.isLoopback()).toList();
        // A wildcard address serves both families, so a machine with only IPv6 uses that.
        boolean hasFamily = all.stream().anyMatch(ip -> ip.v4() == listen.ip().v4());
        List<IpAddress> outer = all.stream()
                .filter(ip -> !hasFamily || ip.v4() == listen.ip().v4())
                .toList();
        List<IpAddress> global = outer.stream().filter(ip -> !ip.isPrivate()).toList();
        if (global.size() == 1) {
            return global.getFirst();
        }
        if (outer.size() != 1) {
            throw command.usage("--turn needs exactly one address, but this machine has " + outer.size()
                    + (outer.isEmpty() ? "" : " " + outer) + "; choose one with --turn-address IP");
        }
        return outer.getFirst();
    }
}
