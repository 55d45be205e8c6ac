package dev.starling.internal.transfer.wormhole.transit;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import java.nio.charset.StandardCharsets;

/** The handshake lines and record keys of a transit connection. */
public final class TransitKeys {
    /** The line with which the sender selects a connection. */
    public static final String GO = "go\n";
    /** The line that the sender may write on the other connections. */
    public static final String NEVERMIND = "nevermind\n";
    /** The line that a relay sends when it has paired two connections. */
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

    /** Returns the handshake line with which a side proves that it knows the key. */
    public String greeting(boolean sender) {
        return sender
                ? "transit sender " + hex(derive("transit_sender")) + " ready\n\n"
                : "transit receiver " + hex(derive("transit_receiver")) + " ready\n\n";
    }

    /**
     * Returns the request that lets a relay pair the two sides.
     *
     * @param side 16 random hexadecimal digits, which are the same on all connections of one side
     */
    public String relayRequest(String side) {
        return "please relay " + hex(derive("transit_relay_token")) + " for side " + side + "\n";
    }

    /** Returns the cipher for the records that a side writes after the handshake. */
    public Records records(boolean sender) {
        return records(sender, 0);
    }

    Records records(boolean sender, long number) {
        return new Records(derive(sender ? "transit_record_sender_key" : "transit_record_receiver_key"), number);
    }
}
