package dev.starling.cli.identity;

import dev.starling.reach.Ticket;

/** The JSON keys of a contact or of a fleet's machine. */
record ContactFields(String name, String peerId, String ticket) {
    ContactFields(String name, Ticket ticket) {
        this(name, ticket.peerId().toString(), ticket.toString());
    }
}
