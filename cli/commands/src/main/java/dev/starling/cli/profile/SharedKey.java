package dev.starling.cli.profile;

import dev.starling.node.profile.Setting;
import dev.starling.node.profile.Setting.Source;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The keys at the top of the configuration file. Each sets the option of the same name in those commands whose
 * {@link ProfileUse} includes it.
 */
public enum SharedKey {
    BOOTSTRAP("bootstrap", true, "none"),
    DELEGATED_ROUTER("delegated-router", true, "none"),
    KEY("key", false, "the identity of 'starling init'"),
    RELAY_URL("relay-url", false, "magic-wormhole's public mailbox server"),
    TRANSIT_HELPER("transit-helper", false, "magic-wormhole's public transit relay"),
    ICE("ice", true, "none"),
    TURN("turn", false, "none"),
    MDNS("mdns", false, "false"),
    PRIVATE("private", false, "false");

    /** Variables of magic-wormhole, which take precedence over the file like Starling's own. */
    private static final Map<String, String> OTHER_VARIABLES =
            Map.of("relay-url", "WORMHOLE_RELAY_URL", "transit-helper", "WORMHOLE_TRANSIT_HELPER");

    private final String key;
    private final boolean list;
    private final String defaultText;

    SharedKey(String key, boolean list, String defaultText) {
        this.key = key;
        this.list = list;
        this.defaultText = defaultText;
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
}
