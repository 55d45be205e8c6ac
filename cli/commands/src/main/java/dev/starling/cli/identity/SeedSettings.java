package dev.starling.cli.identity;

import dev.starling.cli.profile.Configuration;
import dev.starling.cli.profile.SharedKey;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.Addresses;
import dev.starling.internal.host.bootstrap.ServiceDirectory;
import dev.starling.internal.host.netcheck.AddressScope;
import dev.starling.node.profile.Setting;
import dev.starling.node.profile.TomlFile;
import dev.starling.peer.PeerException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The keys of the configuration file that describe the user's seed. */
final class SeedSettings {
    /** Finds the host in a URL, in {@code tcp:HOST:PORT}, and in a STUN or TURN server with or without a user. */
    private static final Pattern HOST =
            Pattern.compile("(?i)(?:.*@|wss?://|(?:tcp|stuns?|turns?):)?(\\[[^\\]]*]|[^:/?]*)");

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

    /** Returns a seed's address, with the peer id that the file has for it unless a new one is given. */
    String withKnownId(Multiaddr seed) {
        return values(SharedKey.BOOTSTRAP).stream()
                .filter(entry -> seed.peerId().isEmpty() && isSame(entry, seed))
                .findFirst()
                .orElseGet(seed::toString);
    }

    /** Removes the services of the bootstrap peers at other hosts, and returns whether there were any. */
    boolean removeServicesExceptAt(List<Multiaddr> kept) {
        List<String> hosts = bootstrapHosts()
                .filter(host -> kept.stream().noneMatch(seed -> hostOf(seed).equalsIgnoreCase(host)))
                .toList();
        boolean found = false;
        for (SharedKey key : List.of(SharedKey.RELAY_URL, SharedKey.TRANSIT_HELPER, SharedKey.ICE, SharedKey.TURN)) {
            List<String> servers = new ArrayList<>(values(key));
            found |= servers.removeIf(server -> isAt(server, hosts));
            store(key, servers);
        }
        return found;
    }

    private static boolean isSame(String entry, Multiaddr seed) {
        try {
            return Addresses.parseLibp2p(entry)
                    .withoutPeerId()
                    .toString()
                    .equalsIgnoreCase(seed.withoutPeerId().toString());
        } catch (PeerException contactOrInvalid) {
            return false;
        }
    }

    /** Returns whether these settings have every value of the earlier ones, except for the public network's. */
    boolean includes(SeedSettings earlier) {
        return Stream.of(
                        SharedKey.BOOTSTRAP,
                        SharedKey.RELAY_URL,
                        SharedKey.TRANSIT_HELPER,
                        SharedKey.ICE,
                        SharedKey.TURN,
                        SharedKey.PRIVATE)
                .allMatch(key -> earlier.values(key).stream()
                        .allMatch(value -> value.equals(Configuration.PUBLIC_NETWORK)
                                || values(key).contains(value)));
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
            setIf(SharedKey.PRIVATE, AddressScope.of(seed) != AddressScope.INTERNET, true);
            return;
        }
        if (seed.peerId().isPresent()) {
            config.set(
                    SharedKey.BOOTSTRAP.key(),
                    values(SharedKey.BOOTSTRAP).stream()
                            .map(entry -> isSame(entry, seed) ? seed.toString() : entry)
                            .toList());
        }
        if (AddressScope.of(seed) != AddressScope.INTERNET
                && values(SharedKey.PRIVATE).isEmpty()) {
            config.set(SharedKey.PRIVATE.key(), true);
        }
    }

    /**
     * Replaces the services of this seed and of the bootstrap peers that it supersedes. Call this before {@link #useAddress}.
     *
     * @return the keys whose only value stays at another host, although the seed has that service
     */
    List<SharedKey> useServices(Multiaddr seed, ServiceDirectory services) {
        String host = hostOf(seed);
        Map<SharedKey, List<String>> offered = new EnumMap<>(SharedKey.class);
        offered.put(
                SharedKey.RELAY_URL,
                listIf(services.mailboxPort() != 0, "ws://" + host + ":" + services.mailboxPort() + "/v1"));
        offered.put(
                SharedKey.TRANSIT_HELPER,
                listIf(services.transitPort() != 0, "tcp:" + host + ":" + services.transitPort()));

        String stun = host + ":" + services.stunPort();
        boolean hasTurn = services.stunPort() != 0 && !services.turnUser().isEmpty();
        // A restricted seed reports no TURN user, so one that its operator has provided stays.
        if (hasTurn || !hasUserAt(stun)) {
            // The credentials expire, so each command asks the seed for its own.
            offered.put(
                    SharedKey.ICE,
                    hasTurn
                            ? List.of("stun:" + stun, "turn:" + stun)
                            : listIf(services.stunPort() != 0, "stun:" + stun));
            offered.put(SharedKey.TURN, listIf(hasTurn, stun));
        }
        return merge(
                offered,
                Stream.concat(Stream.of(host), names(seed) ? Stream.empty() : bootstrapHosts())
                        .toList());
    }

    private List<SharedKey> merge(Map<SharedKey, List<String>> offered, List<String> replacedHosts) {
        List<SharedKey> kept = new ArrayList<>();
        offered.forEach((key, servers) -> {
            List<String> others = values(key).stream()
                    .filter(value -> !isAt(value, replacedHosts))
                    .toList();
            if (key.isList() || others.isEmpty()) {
                store(key, Stream.concat(servers.stream(), others.stream()).toList());
            } else if (!servers.isEmpty()) {
                kept.add(key);
            }
        });
        return kept;
    }

    /** An unchanged key keeps its order and layout. */
    private void store(SharedKey key, List<String> servers) {
        if (servers.isEmpty()) {
            config.remove(key.key());
        } else if (!Set.copyOf(servers).equals(Set.copyOf(values(key)))) {
            config.set(key.key(), key.isList() ? servers : servers.getFirst());
        }
    }

    private Stream<String> bootstrapHosts() {
        return values(SharedKey.BOOTSTRAP).stream().flatMap(entry -> {
            try {
                return Stream.of(hostOf(Addresses.parseLibp2p(entry)));
            } catch (PeerException contactOrInvalid) {
                return Stream.empty();
            }
        });
    }

    static String hostOf(Multiaddr address) {
        String name = address.components().getFirst().text();
        return name.contains(":") ? "[" + name + "]" : name;
    }

    private static boolean isAt(String server, List<String> hosts) {
        Matcher found = HOST.matcher(server);
        return found.lookingAt() && hosts.stream().anyMatch(host -> host.equalsIgnoreCase(found.group(1)));
    }

    private static List<String> listIf(boolean wanted, String value) {
        return wanted ? List.of(value) : List.of();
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
