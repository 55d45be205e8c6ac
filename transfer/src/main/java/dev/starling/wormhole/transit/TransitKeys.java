package dev.starling.wormhole.transit;

import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;
import java.nio.charset.StandardCharsets;

/** What is said on a plain connection before files travel on it, and under which keys they do. */
public final class TransitKeys {
    /** What the sender writes on the one connection that is used. */
    public static final String GO = "go\n";
    /** What it may write on the others. */
    public static final String NEVERMIND = "nevermind\n";
    /** What a relay says when both are there. */
    public static final String RELAYED = "ok\n";

    private final byte[] key;

    public TransitKeys(byte[] key) {
        this.key = key.clone();
    }

    private byte[] derive(String purpose) {
        return Hashes.hkdfSha256(key, purpose.getBytes(StandardCharsets.US_ASCII), 32);
    }

    private static String hex(byte[] bytes) {
        return Bytes.wrap(bytes).hex();
    }

    /** The first line of one side, by which it shows that it is the one. */
    public String greeting(boolean sender) {
        return sender
                ? "transit sender " + hex(derive("transit_sender")) + " ready\n\n"
                : "transit receiver " + hex(derive("transit_receiver")) + " ready\n\n";
    }

    /**
     * What a relay has to know to bring the two together.
     *
     * @param side 16 random hexadecimal digits, the same on all connections of one side
     */
    public String relayRequest(String side) {
        return "please relay " + hex(derive("transit_relay_token")) + " for side " + side + "\n";
    }

    /** What one side writes after the greetings. */
    public Records records(boolean sender) {
        return records(sender, 0);
    }

    Records records(boolean sender, long number) {
        return new Records(derive(sender ? "transit_record_sender_key" : "transit_record_receiver_key"), number);
    }
}
