package dev.starling.peer.listen;

/** A host that can stop serving one protocol id of a protocol that otherwise stays. */
public interface ProtocolWithdrawal {
    /** Removes the handler of a protocol id, and announces the change to the connected peers. Does not block. */
    void withdraw(String protocolId);
}
