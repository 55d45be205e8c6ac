package dev.starling.node.contact;

import dev.starling.encoding.PeerId;
import dev.starling.node.host.ContactNetwork;
import dev.starling.node.host.ContactServices;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Opens streams to one contact and accepts streams from it, for as long as it remains a contact. This class is thread-safe.
 *
 * <p>Only one process of a profile can serve a name. A command that waits for a single caller therefore serves
 * a name that is specific to that caller, which takes precedence over the general name that {@code starling up} serves.
 */
public final class ContactLink {
    /** The time for one attempt. It is short, because the callers repeat it and tell the user meanwhile. */
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(10);

    private final ContactNetwork network;
    private final PeerId self;
    private final Supplier<Contacts> contacts;
    private final PeerId peer;
    private final String name;

    /**
     * Creates a link without connecting.
     *
     * @param self the identity under which the contact knows this side
     * @param contacts returns the current contacts, and is called from any thread
     */
    public ContactLink(ContactNetwork network, PeerId self, Supplier<Contacts> contacts, PeerId peer) {
        this.network = network;
        this.self = self;
        this.contacts = contacts;
        this.peer = peer;
        name = contacts.get().nameOf(peer).orElseGet(peer::toString);
    }

    public PeerId peer() {
        return peer;
    }

    /** Returns the name that the contact had when the link was created. */
    public String name() {
        return name;
    }

    /** Returns the contact's current ticket, or throws with {@code UNKNOWN_PEER} if it has been removed. */
    public Ticket requireContact() {
        Contacts now = contacts.get();
        return now.nameOf(peer)
                .flatMap(now::named)
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.UNKNOWN_PEER,
                        name + " is no longer one of your contacts; add it again with 'starling pair " + name + "'"));
    }

    /**
     * Makes one attempt to open a stream to a service, and blocks meanwhile.
     *
     * @throws PeerException with {@code UNKNOWN_PEER} if either side does not have the other as a contact, {@code NOT_FOUND} if the
     *     contact is online without this service, or {@code UNREACHABLE}. A {@linkplain ContactNetwork#isLocal local} failure keeps its code
     */
    public Stream open(String service) {
        Ticket ticket = requireContact();
        try {
            try {
                return network.open(ticket, ContactServices.forCaller(service, self), OPEN_TIMEOUT);
            } catch (PeerException e) {
                if (e.code() != PeerException.Code.NOT_FOUND) {
                    throw e;
                }
                return network.open(ticket, service, OPEN_TIMEOUT);
            }
        } catch (PeerException e) {
            throw translated(e);
        }
    }

    /**
     * Serves a service to this contact alone, for as long as it remains a contact.
     *
     * @throws PeerException with {@code UNSUPPORTED} if the profile already does that
     */
    public Subscription serve(String service, Consumer<Stream> handler) {
        // An allowed peer id would outlast the contact's removal, and a name can move to another peer.
        String rule = contacts.get().memberIds().contains(peer) ? TunnelDeclaration.FLEET : ContactNetwork.ANY_CONTACT;
        return network.serve(ContactServices.forCaller(service, peer), List.of(rule), (caller, stream) -> {
            if (caller.equals(peer)) {
                handler.accept(stream);
            } else {
                stream.reset();
            }
        });
    }

    private PeerException translated(PeerException failure) {
        if (ContactNetwork.isLocal(failure)) {
            return failure;
        }
        if (PeerException.ACCESS_DENIED.equals(failure.subcode().orElse(null))) {
            return new PeerException(
                    PeerException.Code.UNKNOWN_PEER,
                    name + " does not have you as a contact; run 'starling pair' on both sides",
                    failure);
        }
        return failure.code() == PeerException.Code.NOT_FOUND || failure.code() == PeerException.Code.INTERRUPTED
                ? failure
                : new PeerException(PeerException.Code.UNREACHABLE, String.valueOf(failure.getMessage()), failure);
    }
}
