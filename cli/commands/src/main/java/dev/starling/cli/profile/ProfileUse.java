package dev.starling.cli.profile;

import static dev.starling.cli.profile.SharedKey.BOOTSTRAP;
import static dev.starling.cli.profile.SharedKey.KEY;
import static dev.starling.cli.profile.SharedKey.MDNS;
import static dev.starling.cli.profile.SharedKey.PRIVATE;
import static dev.starling.cli.profile.SharedKey.RELAY_URL;
import static dev.starling.cli.profile.SharedKey.TRANSIT_HELPER;

import dev.starling.node.profile.Setting;
import java.util.HashSet;
import java.util.Set;

/** The keys for all commands that one command uses. Every command states them in the command table. */
public record ProfileUse(Set<SharedKey> keys, Peers peers) {
    /** The configured bootstrap peers that a command can use. */
    public enum Peers {
        ALL,
        /** The command has no use for the public IPFS network's bootstrap nodes. */
        OWN,
        /** The command needs a Starling seed, or must not work with untrusted peers in the IPFS network. */
        SEEDS,
        /** The command reaches a seed by the Stream Relay Protocol. */
        SEEDS_OVER_UDP
    }

    public static final ProfileUse NONE = using();
    public static final ProfileUse HOST = using(BOOTSTRAP, KEY, MDNS, PRIVATE);
    public static final ProfileUse TRANSFER =
            new ProfileUse(Set.of(BOOTSTRAP, KEY, RELAY_URL, TRANSIT_HELPER), Peers.OWN);
    public static final ProfileUse GROUP = new ProfileUse(Set.of(BOOTSTRAP, KEY), Peers.SEEDS_OVER_UDP);

    public static ProfileUse using(SharedKey... keys) {
        return new ProfileUse(Set.of(keys), Peers.ALL);
    }

    public ProfileUse and(SharedKey key) {
        Set<SharedKey> more = new HashSet<>(keys);
        more.add(key);
        return new ProfileUse(Set.copyOf(more), peers);
    }

    public ProfileUse onlySeeds() {
        return new ProfileUse(keys, Peers.SEEDS);
    }

    public boolean includes(SharedKey key) {
        return keys.contains(key);
    }

    /** Removes the bootstrap peers that the command cannot use. */
    public Setting usable(SharedKey key, Setting setting) {
        if (key != BOOTSTRAP || peers == Peers.ALL) {
            return setting;
        }
        boolean udp = peers == Peers.SEEDS_OVER_UDP;
        return setting.withValues(setting.values().stream()
                .filter(address -> !address.startsWith(peers == Peers.OWN ? Configuration.PUBLIC_NETWORK : "/dnsaddr/"))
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
