package dev.starling.cli.address;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.libp2p.relay.RelayStatus;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * A remote peer as the user named it.
 *
 * @param address its multiaddr, which is only {@code /p2p/ID} for a contact, a ticket or a peer id
 * @param ticket the hints of a contact or a ticket
 * @param label the contact's name, or else the peer id or the address
 */
public record NamedPeer(Multiaddr address, Optional<Ticket> ticket, String label) {
    /** Returns the peer of a ticket. */
    public static NamedPeer of(Ticket ticket) {
        String id = ticket.peerId().toString();
        return new NamedPeer(Multiaddr.parse("/p2p/" + id), Optional.of(ticket), id);
    }

    /** Returns whether the peer must be found through other peers, at least if the hints are outdated. */
    public boolean needsLookup() {
        return PeerAddressConverter.isId(address);
    }

    /** Returns the bootstrap peers of the ticket. */
    public List<Multiaddr> bootstrap() {
        return ticket.map(Ticket::bootstrap).orElse(List.of());
    }

    /** Returns whether the ticket has any address or bootstrap peer. */
    public boolean hasHints() {
        return ticket.filter(
                        one -> !one.addresses().isEmpty() || !one.bootstrap().isEmpty())
                .isPresent();
    }

    /** Returns a short explanation if a connection error means that a peer with a ticket is not running. */
    public Optional<String> offline(PeerException error) {
        String code = "(" + RelayStatus.NO_RESERVATION.code() + ")";
        return bootstrap().isEmpty() || !Subcode.NO_RESERVATION.is(error)
                ? Optional.empty()
                : Optional.of(label + " is not online: its relay does not know it " + code
                        + "; start 'starling up', 'starling expose' or"
                        + " 'starling host' there, or, if it now uses another seed, store its new ticket with"
                        + " 'starling contacts add'");
    }

    /** Parses a contact name, a ticket, a peer id or a multiaddr. */
    public static final class Converter extends ContactAware implements ITypeConverter<NamedPeer> {
        public Converter() {}

        @Override
        public NamedPeer convert(String text) {
            Optional<Ticket> ticket = ticket(text);
            if (ticket.isPresent()) {
                String id = ticket.get().peerId().toString();
                return new NamedPeer(
                        Multiaddr.parse("/p2p/" + id), ticket, Contacts.isName(text) ? Contacts.checkedName(text) : id);
            }
            try {
                Multiaddr address = new PeerAddressConverter().convert(text);
                return new NamedPeer(
                        address,
                        Optional.empty(),
                        address.peerId().map(Object::toString).orElse(address.toString()));
            } catch (TypeConversionException e) {
                throw new TypeConversionException(e.getMessage() + contactHint(text));
            }
        }
    }
}
