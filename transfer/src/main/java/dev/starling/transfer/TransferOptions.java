package dev.starling.transfer;

import dev.starling.wormhole.Code;
import dev.starling.wormhole.transit.Hints;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** How two who share a code find each other. Both sides have to use the same mailbox server. */
public final class TransferOptions {
    /** The default server of magic-wormhole's programs. Starling tries its TLS address on port 443 first, and then this one. */
    public static final URI PUBLIC_SERVER = URI.create("ws://relay.magic-wormhole.io:4000/v1");
    /** The relay of these programs. */
    public static final Hints.Place PUBLIC_RELAY = new Hints.Place("transit.magic-wormhole.io", 4001);

    private static final URI PUBLIC_SERVER_TLS = URI.create("wss://relay.magic-wormhole.io/v1");

    private URI server = PUBLIC_SERVER;
    private Optional<Hints.Place> relay = Optional.of(PUBLIC_RELAY);
    private Optional<Code> code = Optional.empty();
    private String from = "";
    private int words = 2;
    private int receivers = 1;
    private boolean listens = true;
    private Predicate<String> verified = verifier -> true;
    private Consumer<String> notes = note -> {};

    /** With the defaults. */
    public TransferOptions() {}

    /** The mailbox server: {@code ws://HOST:PORT/v1}. */
    public TransferOptions server(URI value) {
        server = value;
        return this;
    }

    /** Where bytes go that find no direct way; they are sealed. Empty for none. */
    public TransferOptions relay(Optional<Hints.Place> value) {
        relay = value;
        return this;
    }

    /** A code that the people have agreed on already. */
    public TransferOptions code(Code value) {
        code = Optional.of(value);
        return this;
    }

    /** Who gives it, for the person on the other side: such as the name of this computer. Only Starling shows it. */
    public TransferOptions from(String value) {
        from = value;
        return this;
    }

    /** How many words a new code has: each makes it 256 times harder to guess, and longer to say. */
    public TransferOptions words(int value) {
        words = value;
        return this;
    }

    /** How many may get it with the same code; they pass pieces on to each other. */
    public TransferOptions receivers(int value) {
        receivers = value;
        return this;
    }

    /** Whether a port is opened for the other side to come in. */
    public TransferOptions listens(boolean value) {
        listens = value;
        return this;
    }

    /** Asks the person whether both sides see the same text, before anything is given; on a thread that may wait. */
    public TransferOptions verified(Predicate<String> value) {
        verified = value;
        return this;
    }

    /** Takes sentences for people, on any thread. */
    public TransferOptions notes(Consumer<String> value) {
        notes = value;
        return this;
    }

    URI server() {
        return server;
    }

    /** Returns the addresses of the mailbox server, in the order in which they are tried. */
    List<URI> serverAddresses() {
        return server.equals(PUBLIC_SERVER) ? List.of(PUBLIC_SERVER_TLS, PUBLIC_SERVER) : List.of(server);
    }

    Optional<Hints.Place> relay() {
        return relay;
    }

    Optional<Code> code() {
        return code;
    }

    String from() {
        return from;
    }

    int words() {
        return words;
    }

    int receivers() {
        return receivers;
    }

    boolean listens() {
        return listens;
    }

    Predicate<String> verified() {
        return verified;
    }

    Consumer<String> notes() {
        return notes;
    }
}
