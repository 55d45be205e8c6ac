package dev.starling.node.host;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.problems.DuplicateReports;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.List;
import java.util.Optional;

/** Names the machines whose identity two live processes use. The host's log has the peers that are not contacts. */
public final class CloneWarnings {
    private CloneWarnings() {}

    public static List<String> of(ProfileHost host) {
        Contacts contacts = host.refresh();
        return ProtocolHost.of(host.peer()).findProtocol(DuplicateReports.class).stream()
                .flatMap(reports -> reports.duplicates().stream())
                .flatMap(id -> nameOf(id, host, contacts).stream())
                .map(name ->
                        "two live processes have used the identity of " + name + "; on a machine whose disk is a copy,"
                                + " join with 'starling fleet join --new-identity CODE', or move its profile away and run"
                                + " 'starling init'")
                .toList();
    }

    private static Optional<String> nameOf(PeerId id, ProfileHost host, Contacts contacts) {
        return id.equals(host.peer().peerId())
                ? Optional.of("this machine, " + contacts.fleet().nameOf(id))
                : contacts.nameOf(id);
    }
}
