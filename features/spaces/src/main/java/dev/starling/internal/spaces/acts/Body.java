package dev.starling.internal.spaces.acts;

import dev.starling.core.Bytes;
import dev.starling.spaces.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What an act does. Ids and keys have 32 bytes, and the iteration order of each collection is part of the encoding. */
public sealed interface Body {
    /** Creates a space. It is also an invitation for administrators, which cannot be withdrawn. */
    record Found(Bytes recoveryKey) implements Body {}

    /**
     * Lets the holders of a key join.
     *
     * @param role the role of the new persons, or empty if the guests become devices of the author's person
     * @param expiresMs the wall-clock time after which replicas admit nobody
     */
    record Invite(Bytes key, Optional<Role> role, int uses, long expiresMs) implements Body {}

    /**
     * Takes a seat.
     *
     * @param attempt distinguishes a removed device's new seat from its old one, whereas a retry gives the same act
     * @param proof the signature of the invitation's key over {@link #challenge}
     */
    record Join(Bytes invitation, Bytes device, int attempt, Bytes proof) implements Body {
        /** Returns what the invitation's key signs. */
        public static byte[] challenge(Bytes invitation, Bytes device, int attempt) {
            return Bytes.concat(Bytes.utf8("starling-space-join:"), invitation, device, Bytes.utf8(":" + attempt))
                    .backingArray();
        }
    }

    /** Creates a keeper, whose device takes no part in that. */
    record AddKeeper(Bytes device, List<Bytes> addresses) implements Body {}

    /**
     * Gives a person a higher role.
     *
     * @param write the act with the person's {@code WRITE} grant, on which this promotion then depends
     */
    record Promote(Bytes person, Optional<Bytes> write, Role role) implements Body {}

    /**
     * Ends grants.
     *
     * @param kept the acts that use these grants and stay in effect
     * @param cut for each feed that uses these grants, positions up to which it stays valid
     */
    record Revoke(List<Grant> grants, Set<Bytes> kept, Map<Bytes, List<Position>> cut) implements Body {}

    /** States that the author has seen a {@link Join} in effect, or that it agrees to a {@link Compact}. */
    record Witness(Bytes act) implements Body {}

    /**
     * Replaces commits and earlier snapshots by snapshots of their documents.
     *
     * @param epoch the author's {@link Roster#epoch}
     * @param base the compactions that the author has applied
     * @param witnesses the other seats of administrators, which must all agree
     * @param snapshots the end of each new snapshot's feed
     * @param replaced the feeds of the snapshots that the new ones contain
     */
    record Compact(
            Bytes epoch,
            Set<Bytes> base,
            Set<Bytes> witnesses,
            List<Cover> covers,
            Map<Bytes, Position> snapshots,
            Set<Bytes> replaced)
            implements Body {}

    /**
     * The commits of one feed that a compaction replaces. The first three components are the feed's header, which names their author.
     *
     * @param key the id of the last commit's key
     */
    record Cover(Bytes seat, Bytes write, Bytes nonce, Position end, Optional<Bytes> key) {}

    /**
     * Decides disputes with the recovery key. Only the ruling with the highest number counts.
     *
     * @param upheld revocations that overrule each other revocation that is late for them
     */
    record Rule(long number, Set<Bytes> upheld) implements Body {}

    /**
     * Names the space, a person, or the persons of an invitation. The highest number counts.
     *
     * @param subject the id of the person or the invitation, or empty for the space
     * @param key the id of the key that has encrypted the text
     */
    record Name(Optional<Bytes> subject, long number, Bytes key, Bytes sealed) implements Body {}

    /**
     * Introduces a key, whose id is that of this act.
     *
     * @param commitment the key's SHA-256
     * @param epoch the author's {@link Roster#epoch}
     * @param causes acts that a replica needs to know all exclusions of that epoch
     */
    record NewKey(Bytes commitment, Bytes epoch, Set<Bytes> causes, Shares shares) implements Body {}

    /** Passes an existing key on. */
    record ShareKey(Bytes key, Shares shares) implements Body {}

    /**
     * The ways to a key, and from it to others.
     *
     * @param boxes the key, sealed to the device of each of these seats
     * @param links each of these other keys, encrypted with the key
     */
    record Shares(Map<Bytes, Bytes> boxes, Map<Bytes, Bytes> links) {
        public boolean isEmpty() {
            return boxes.isEmpty() && links.isEmpty();
        }
    }
}
