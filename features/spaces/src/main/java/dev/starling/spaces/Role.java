package dev.starling.spaces;

/** The rights of a member of a space. Each role includes those before it. */
public enum Role {
    /** Stores and serves the space, and gets no key to it. */
    KEEPER,
    /** Reads all documents, and adds and removes its own devices. */
    READER,
    /** Also edits documents. */
    WRITER,
    /** Also invites and removes other members, and changes their roles. */
    ADMINISTRATOR;

    /** Returns whether this role has all rights of another one. */
    public boolean includes(Role other) {
        return compareTo(other) >= 0;
    }
}
