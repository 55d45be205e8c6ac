package dev.starling.cli.profile;

import dev.starling.encoding.Multiaddr;
import dev.starling.node.network.FleetRelay;
import dev.starling.node.profile.Mistake;
import dev.starling.node.profile.Setting;
import dev.starling.node.profile.TomlContent;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The configuration of one run of a command.
 *
 * @param file the configuration file, if there is one
 * @param content the settings and the mistakes of that file
 * @param applied the settings that became options of this command, by the option's longest name
 * @param skipped the mistakes that concern this command's options, and that it has tolerated
 */
public record Configuration(
        Optional<Path> file, TomlContent content, Map<String, Setting> applied, List<Mistake> skipped) {
    public static final Configuration NONE = new Configuration(Optional.empty(), List.of(), Map.of());

    /** The bootstrap peers of the public IPFS network, which a profile without a seed uses. */
    public static final String PUBLIC_NETWORK = "/dnsaddr/bootstrap.libp2p.io";

    /** The delegated router that a new profile for the public network uses. It searches the DHT and the network's indexers. */
    public static final String PUBLIC_ROUTER = "https://delegated-ipfs.dev";

    /** Creates a configuration whose file is valid and not blank. */
    public Configuration(Optional<Path> file, List<Setting> inFile, Map<String, Setting> applied) {
        this(file, new TomlContent(inFile, List.of(), /* blank= */ false), applied, List.of());
    }

    /** Returns the valid settings of the file. */
    public List<Setting> inFile() {
        return content.valid();
    }

    /** Returns whether the file has nothing but white space. */
    public boolean blank() {
        return content.blank();
    }

    /** Returns whether an option's value comes from the environment or the file, and not from the command line. */
    public boolean provides(String option) {
        return applied.containsKey(option);
    }

    /** Returns whether this command's bootstrap peers come from a list in the file that names the public network. */
    public boolean usesPublicNetwork() {
        Setting used = applied.get("--bootstrap");
        return used != null
                && used.source() != Setting.Source.ENVIRONMENT
                && inFile().stream()
                        .anyMatch(setting -> setting.path().equals(used.path())
                                && setting.values().contains(PUBLIC_NETWORK));
    }

    /** Returns the local address of this profile's {@code up}, if that is its fleet's only seed. */
    public Optional<Multiaddr> ownRelay() {
        if (!valuesInFile("up", "relay").toList().equals(List.of("true"))
                || valuesInFile("bootstrap").findAny().isPresent()) {
            return Optional.empty();
        }
        return Optional.of(Multiaddr.parse(valuesInFile("up", "listen")
                .filter(address -> address.matches("/ip4/[0-9.]+/tcp/[0-9]+"))
                .map(address -> address.replace("/0.0.0.0/", "/127.0.0.1/"))
                .findFirst()
                .orElse("/ip4/127.0.0.1/tcp/" + FleetRelay.PORT)));
    }

    private Stream<String> valuesInFile(String... path) {
        return inFile().stream()
                .filter(setting -> setting.path().equals(List.of(path)))
                .flatMap(setting -> setting.values().stream());
    }

    /** Returns whether an option's value comes from a {@link SharedKey}. */
    public boolean providesForAllCommands(String option) {
        Setting setting = applied.get(option);
        return setting != null && setting.table().isEmpty();
    }
}
