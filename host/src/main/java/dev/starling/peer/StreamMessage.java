package dev.starling.peer;

import dev.starling.core.Bytes;

/**
 * An unreliable unicast message that a group member has sent with {@link PeerGroup#sendUnicast}. Instances are immutable and
 * thread-safe.
 *
 * @param from the sender's SRP id, which is only a claim unless {@code verified}
 * @param eventHash the SHA-256 hash of the event name, or empty bytes if there is no event name
 * @param signer the sender's Ed25519 public key (see {@link Message#signer})
 * @param verified whether the sender has signed the whole message (see {@link Message#verified})
 * @param payload the decrypted content
 */
public record StreamMessage(Bytes from, Bytes eventHash, Bytes signer, boolean verified, Bytes payload) {
    /** Returns the payload decoded as UTF-8. Malformed input becomes U+FFFD. */
    public String text() {
        return payload.text();
    }
}
