package dev.starling.cli.up;

import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.ListeningHost;
import dev.starling.cli.session.ProfileSession;
import dev.starling.cli.session.ReachabilityReport;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.node.host.OptionalParts;
import dev.starling.node.host.RestartNotices;
import dev.starling.node.network.ContactAddresses;
import dev.starling.node.network.FleetRelay;
import dev.starling.node.network.HostNetwork;
import dev.starling.node.network.LocalContacts;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.RememberedPeersFile;
import dev.starling.node.profile.UserFolders;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Applies the settings and the contacts to the means by which {@code up} reaches its contacts and is reached. This class is not thread-safe. */
final class UpNetwork {
    private final Shell shell;
    private final ProfileSession session;
    private final ListeningHost host;
    private final HostNetwork network;
    private final FleetRelay relay;
    private final LocalContacts neighbours;
    private final ContactAddresses addresses;
    private final Optional<RememberedPeersFile> addressFile;
    private UpSettings.Host settings;
    private Set<Multiaddr> savedAddresses;
    private boolean reporting;
    private volatile Predicate<PeerId> needed = _ -> true;

    /** @param profile empty if the host has another identity than the profile's */
    UpNetwork(Shell shell, ProfileSession session, Optional<UserFolders> profile, UpSettings.Host initial) {
        this.shell = shell;
        this.session = session;
        settings = initial;
        host = session.ownHosts().getFirst();
        network = new HostNetwork(host.peer(), initial.network(), id -> needed.test(id));
        relay = new FleetRelay(host.peer());
        neighbours = new LocalContacts(host.peer(), session.log()::note);
        addressFile = profile.map(RememberedPeersFile::ofContacts);
        addresses = ContactAddresses.on(
                host.peer(), addressFile.map(RememberedPeersFile::read).orElse(List.of()));
        savedAddresses = Set.copyOf(addresses.all());
        profile.ifPresent(_ -> RestartNotices.announce(host.peer()));
    }

    /** Returns the settings that are in force. */
    UpSettings.Host settings() {
        return settings;
    }

    /** Returns a message for each part that is not running. */
    List<String> apply(UpSettings.Host next, Contacts contacts, Set<PeerId> kept) {
        UpSettings.Host before = settings;
        settings = next;
        Set<PeerId> inUse = host.tunnels().peersInUse();
        needed = id -> inUse.contains(id) || contacts.nameOf(id).isPresent();
        relay.update(next.relay(), contacts.memberIds());
        addresses.update(contacts);
        if (!next.trust().equals(before.trust())) {
            shell.worlds().trust(host.world(), next.trust().orElse(null));
        }
        if (!next.network().bootstrap().equals(before.network().bootstrap())) {
            session.process().ifPresent(process -> process.moveTo(next.network().bootstrap()));
        }
        session.hasFixedAddresses(next.network().listeners().chosen());
        List<String> problems = network.apply(next.network());
        neighbours.update(kept);
        return problems;
    }

    /** Returns why other machines may not reach this one. Any thread may call this. */
    List<String> problems() {
        List<String> all = new ArrayList<>();
        all.addAll(InternalPeer.of(host.peer()).protocolHost().unreachableBootstrapPeers());
        return all;
    }

    /** Starts the reports once there are bootstrap peers, and stores new addresses of contacts. */
    void poll() {
        if (!reporting && !settings.network().bootstrap().isEmpty()) {
            reporting = true;
            ReachabilityReport.start(host, settings.network().bootstrap(), session.log());
        }
        List<Multiaddr> all = addresses.all();
        if (!Set.copyOf(all).equals(savedAddresses)) {
            savedAddresses = Set.copyOf(all);
            OptionalParts.attempt(
                    () -> addressFile.ifPresent(file -> file.write(all)),
                    reason -> session.log().note("the addresses of contacts are not remembered: " + reason));
        }
    }
}
