package dev.starling.cli.identity;

import dev.starling.cli.address.JoinAddresses.Scope;
import dev.starling.cli.profile.Configuration;
import dev.starling.cli.profile.ServiceDirectory;
import dev.starling.cli.profile.Setting;
import dev.starling.cli.profile.SharedKey;
import dev.starling.cli.profile.TomlFile;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Addresses;
import dev.starling.peer.PeerException;
import java.util.List;
import java.util.stream.Stream;

/** The keys of the configuration file that describe the user's seed. */
final class SeedSettings {
    private final TomlFile config;

    SeedSettings(TomlFile config) {
        this.config = config;
    }

    /** Returns the values of a key, or an empty list. */
    List<String> values(SharedKey key) {
        return config.settings().stream()
                .filter(setting -> setting.path().equals(List.of(key.key())))
                .map(Setting::values)
                .findFirst()
                .orElse(List.of());
    }

    /** Returns whether the seed is one of the bootstrap peers, in any notation. */
    boolean names(Multiaddr seed) {
        return values(SharedKey.BOOTSTRAP).stream().anyMatch(entry -> isSame(entry, seed));
    }

    private static boolean isSame(String entry, Multiaddr seed) {
        try {
            return Addresses.stream(entry)
                    .withoutPeerId()
                    .toString()
                    .equalsIgnoreCase(seed.withoutPeerId().toString());
        } catch (PeerException contactOrInvalid) {
            return false;
        }
    }

    /** Returns whether the file names servers other than the public network's. */
    boolean hasOwnServers() {
        return Stream.of(
                        SharedKey.BOOTSTRAP,
                        SharedKey.RELAY_URL,
                        SharedKey.TRANSIT_HELPER,
                        SharedKey.ICE,
                        SharedKey.TURN)
                .flatMap(key -> values(key).stream())
                .anyMatch(value -> !value.equals(Configuration.PUBLIC_NETWORK));
    }

    /** Returns whether the file has a TURN password. */
    boolean hasPassword() {
        return !values(SharedKey.TURN).isEmpty()
                || values(SharedKey.ICE).stream().anyMatch(server -> server.contains("@"));
    }

    /** Makes the seed the bootstrap peer. If it already is one, the others stay, and so does its peer id unless a new one is given. */
    void useAddress(Multiaddr seed) {
        if (!names(seed)) {
            config.set(SharedKey.BOOTSTRAP.key(), List.of(seed.toString()));
            setIf(SharedKey.PRIVATE, Scope.of(seed) != Scope.INTERNET, true);
            return;
        }
        if (seed.peerId().isPresent()) {
            config.set(
                    SharedKey.BOOTSTRAP.key(),
                    values(SharedKey.BOOTSTRAP).stream()
                            .map(entry -> isSame(entry, seed) ? seed.toString() : entry)
                            .toList());
        }
        if (Scope.of(seed) != Scope.INTERNET && values(SharedKey.PRIVATE).isEmpty()) {
            config.set(SharedKey.PRIVATE.key(), true);
        }
    }

    /** Replaces the addresses of the services. */
    void useServices(Multiaddr seed, ServiceDirectory services) {
        String name = seed.components().getFirst().text();
        String host = name.contains(":") ? "[" + name + "]" : name;
        setIf(SharedKey.RELAY_URL, services.mailboxPort() != 0, "ws://" + host + ":" + services.mailboxPort() + "/v1");
        setIf(SharedKey.TRANSIT_HELPER, services.transitPort() != 0, "tcp:" + host + ":" + services.transitPort());

        String stun = host + ":" + services.stunPort();
        boolean hasTurn = services.stunPort() != 0 && !services.turnUser().isEmpty();
        // A restricted seed reports no TURN user, so one that its operator has provided stays.
        if (hasTurn || !hasUserAt(stun)) {
            String turn = services.turnUser() + ":" + services.turnPassword() + "@" + stun;
            setIf(
                    SharedKey.ICE,
                    services.stunPort() != 0,
                    hasTurn ? List.of("stun:" + stun, "turn:" + turn) : List.of("stun:" + stun));
            setIf(SharedKey.TURN, hasTurn, turn);
        }
    }

    private boolean hasUserAt(String server) {
        return Stream.of(SharedKey.TURN, SharedKey.ICE)
                .flatMap(key -> values(key).stream())
                .anyMatch(value -> value.endsWith("@" + server));
    }

    private void setIf(SharedKey key, boolean wanted, Object value) {
        if (wanted) {
            config.set(key.key(), value);
        } else {
            config.remove(key.key());
        }
    }
}
