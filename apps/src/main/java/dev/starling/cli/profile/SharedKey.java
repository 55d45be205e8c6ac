package dev.starling.cli.profile;

import dev.starling.node.profile.Setting;
import dev.starling.node.profile.Setting.Source;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The keys at the top of the configuration file. Each sets the option of the same name in those commands where it has
 * this meaning.
 */
public enum SharedKey {
    BOOTSTRAP("bootstrap", true, "none", Groups.LIBP2P + " " + Groups.SEED_ONLY + " id pair fleet"),
    DELEGATED_ROUTER("delegated-router", true, "none", "ipfs"),
    KEY("key", false, "the identity of 'starling init'", Groups.LIBP2P + " send get subscribe publish id pair"),
    RELAY_URL("relay-url", false, "magic-wormhole's public mailbox server", "send get pair fleet"),
    TRANSIT_HELPER("transit-helper", false, "magic-wormhole's public transit relay", "send get"),
    ICE("ice", true, "none", "cursors"),
    TURN("turn", false, "none", "netcheck"),
    MDNS("mdns", false, "false", Groups.LIBP2P),
    PRIVATE("private", false, "false", Groups.LIBP2P);

    private static final class Groups {
        static final String LIBP2P =
                "chat cursors topic ping identify call perf host find provide name ipfs compute volunteer expose forward up";

        /** These commands need a Starling seed, or must not work with untrusted peers in the IPFS network. */
        static final String SEED_ONLY = "send get subscribe publish netcheck compute volunteer";
    }

    /** Variables of magic-wormhole, which take precedence over the file like Starling's own. */
    private static final Map<String, String> OTHER_VARIABLES =
            Map.of("relay-url", "WORMHOLE_RELAY_URL", "transit-helper", "WORMHOLE_TRANSIT_HELPER");

    private final String key;
    private final boolean list;
    private final String defaultText;
    private final String commands;

    SharedKey(String key, boolean list, String defaultText, String commands) {
        this.key = key;
        this.list = list;
        this.defaultText = defaultText;
        this.commands = commands;
    }

    public static Optional<SharedKey> named(String key) {
        return Arrays.stream(values()).filter(one -> one.key.equals(key)).findFirst();
    }

    public String key() {
        return key;
    }

    public boolean isList() {
        return list;
    }

    /** Describes what applies if the key is not set. */
    public String defaultText() {
        return defaultText;
    }

    public boolean appliesTo(String command) {
        return List.of(commands.split(" ")).contains(command);
    }

    /** Returns the value from the environment, if a variable is set. */
    public Optional<Setting> fromEnvironment(Map<String, String> environment) {
        return Stream.concat(Stream.of(Setting.variable(List.of(key))), Stream.ofNullable(OTHER_VARIABLES.get(key)))
                .flatMap(variable -> fromVariable(environment, variable, List.of(key), list).stream())
                .findFirst();
    }

    /** Reads a variable, in which commas separate the elements of a list. An empty variable counts as not set. */
    public static Optional<Setting> fromVariable(
            Map<String, String> environment, String variable, List<String> path, boolean list) {
        String text = environment.getOrDefault(variable, "").strip();
        List<String> values = list ? List.of(text.split("\\s*,\\s*")) : List.of(text);
        return text.isEmpty()
                ? Optional.empty()
                : Optional.of(new Setting(path, values, Source.ENVIRONMENT, "the variable " + variable));
    }

    /** Removes the bootstrap peers that a command cannot use. */
    public Setting usableBy(String command, Setting setting) {
        if (this != BOOTSTRAP || !List.of(Groups.SEED_ONLY.split(" ")).contains(command)) {
            return setting;
        }
        boolean udp = Set.of("subscribe", "publish").contains(command);
        return setting.withValues(setting.values().stream()
                .filter(address -> !address.startsWith("/dnsaddr/"))
                .map(address -> udp ? asHostAndPort(address) : address)
                .filter(address -> !udp || !address.startsWith("/"))
                .toList());
    }

    /** A seed has the same port number for TCP and UDP. */
    private static String asHostAndPort(String address) {
        return address.replaceFirst("^/(?:ip4|dns[46]?)/([^/]+)/tcp/([0-9]+)(/p2p/[^/]+)?$", "$1:$2")
                .replaceFirst("^/ip6/([^/]+)/tcp/([0-9]+)(/p2p/[^/]+)?$", "[$1]:$2");
    }
}
