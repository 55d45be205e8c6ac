package dev.starling.simulation;

import dev.starling.junit.Node;
import dev.starling.node.contact.ContactLink;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.Peer;
import dev.starling.reach.Ticket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** The contacts of simulated nodes. They are the test's knowledge, and survive crashes. */
final class ContactBook {
    private final Map<Node, Map<String, Ticket>> tickets = new HashMap<>();
    private final Map<Node, ProfileHost> hosts = new HashMap<>();

    static Path profileData(Node node) {
        return node.folder().resolve("profile");
    }

    void add(Node owner, Node contact) {
        tickets.computeIfAbsent(owner, first -> new HashMap<>())
                .put(contact.name(), Ticket.parse(contact.peerId().toString()));
    }

    void pair(Node one, Node other) {
        add(one, other);
        add(other, one);
    }

    /** Removes a contact. Call it from a task of the owner. */
    void remove(Node owner, Node contact) {
        tickets.get(owner).remove(contact.name());
        hosts.get(owner).refresh();
    }

    Contacts of(Node node) {
        return Contacts.of(tickets.getOrDefault(node, Map.of()));
    }

    /** Opens the node's peer, at each start of its program. */
    ProfileHost open(Node node) {
        return open(node, node.openPeer());
    }

    ProfileHost open(Node node, Peer peer) {
        ProfileHost host = new ProfileHost(peer, () -> of(node), notice -> {});
        hosts.put(node, host);
        return host;
    }

    ContactLink link(Node node, Node contact) {
        return new ContactLink(hosts.get(node), node.peerId(), () -> of(node), contact.peerId());
    }
}
