package dev.starling.cli.address;

import dev.starling.node.profile.Contacts;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.TypeConversionException;

/** The base of converters that accept a contact name or a ticket. The command's model gives them the environment. */
public abstract class ContactAware {
    private Map<String, String> environment = Map.of();

    protected ContactAware() {}

    /** Sets the environment, which locates the user's contacts. */
    public final void environment(Map<String, String> variables) {
        environment = variables;
    }

    /** Returns the peer if the text is a ticket or the name of a contact. */
    protected final Optional<Ticket> ticket(String text) {
        try {
            if (Ticket.isTicket(text)) {
                return Optional.of(Ticket.parse(text));
            }
            return Contacts.isName(text) ? Contacts.read(environment).named(text) : Optional.empty();
        } catch (PeerException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the sentence to append to the error about a text that could have been a contact, or an empty string. */
    protected final String contactHint(String text) {
        return Contacts.isName(text) ? "; " + Contacts.read(environment).unknown(text) : "";
    }
}
