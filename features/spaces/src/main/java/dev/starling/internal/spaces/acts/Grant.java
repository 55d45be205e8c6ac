package dev.starling.internal.spaces.acts;

import dev.starling.core.Bytes;

/**
 * A right that an act has created. Other acts and feeds name the grants that authorize them, and a revocation ends grants.
 *
 * @param act the id of the act that created it
 */
public record Grant(Bytes act, Kind kind) {
    /** The kinds of grant, in the order of their numbers on the wire. */
    public enum Kind {
        /** A person or a keeper belongs to the space. */
        PERSON,
        WRITE,
        ADMIN,
        /** A device belongs to a person. */
        SEAT,
        INVITATION;

        /** Returns the grant of this kind that an act has created. */
        public Grant of(Bytes act) {
            return new Grant(act, this);
        }
    }
}
