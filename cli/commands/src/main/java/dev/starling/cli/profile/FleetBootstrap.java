package dev.starling.cli.profile;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.host.Addresses;
import dev.starling.node.fleet.FleetSeeds;
import dev.starling.node.profile.FleetFile;
import dev.starling.node.profile.Setting;
import dev.starling.peer.PeerException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Combines the bootstrap peers of the configuration file with the seeds that the fleet's key holder has signed. */
public final class FleetBootstrap {
    private static final List<String> BOOTSTRAP = List.of(SharedKey.BOOTSTRAP.key());

    private FleetBootstrap() {}

    /** Returns the settings of a file, with the fleet's seeds and without those that it has retired. */
    public static List<Setting> apply(List<Setting> inFile, FleetFile file) {
        FleetSeeds seeds = seedsOf(file);
        // A relay may itself be one of those seeds.
        boolean relays = inFile.stream()
                .anyMatch(one -> one.name().equals("up.relay") && one.values().equals(List.of("true")));
        if (seeds.equals(FleetSeeds.NONE) || relays) {
            return inFile;
        }
        Setting own = inFile.stream()
                .filter(one -> one.path().equals(BOOTSTRAP))
                .findFirst()
                .orElseGet(() -> new Setting(
                        BOOTSTRAP, List.of(), Setting.Source.FILE, file.path().toString()));
        List<String> values = new ArrayList<>(own.values());
        values.removeIf(value -> seed(value).filter(seeds::isRetired).isPresent());
        seeds.missingFrom(seedsIn(values)).forEach(seed -> values.add(seed.toString()));
        List<Setting> all = new ArrayList<>(inFile);
        all.remove(own);
        all.add(own.withValues(values));
        return all;
    }

    /** A command that needs the list reports why it cannot be read. */
    private static FleetSeeds seedsOf(FleetFile file) {
        try {
            return file.read().seeds();
        } catch (PeerException unreadable) {
            return FleetSeeds.NONE;
        }
    }

    /** Returns the seeds among bootstrap peers. Whether to use a public network remains each machine's own choice. */
    public static List<Multiaddr> seedsIn(List<String> bootstrap) {
        return bootstrap.stream().flatMap(value -> seed(value).stream()).toList();
    }

    private static Optional<Multiaddr> seed(String value) {
        try {
            return Optional.of(Addresses.parseLibp2p(value)).filter(address -> !address.has(MultiaddrProtocol.DNSADDR));
        } catch (PeerException contactOrInvalid) {
            return Optional.empty();
        }
    }
}
