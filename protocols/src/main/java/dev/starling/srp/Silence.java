package dev.starling.srp;

/**
 * Peers that are sent much and say nothing. Version 6 has neither acknowledgements nor a farewell, so a peer is pinged
 * now and then while packets flow to it; one that owes the answer is spared until it is heard again.
 */
final class Silence {
    private static final int ASKED_AFTER = 128;
    private static final long PATIENCE_NS = 500_000_000L;

    private final SrpContext context;
    private final Contacts contacts;

    Silence(SrpContext context, Contacts contacts) {
        this.context = context;
        this.contacts = contacts;
    }

    /** Counts a packet that has gone to a peer. */
    void sent(KnownPeer peer) {
        if (peer.heardNs > peer.unheardFromNs) {
            peer.unheardFromNs = peer.heardNs;
            peer.unheard = 0;
        }
        if (++peer.unheard == ASKED_AFTER) {
            peer.wordAskedNs = context.now();
            contacts.heartbeat(peer);
        }
    }

    /** Whether packets may go to the peer: it is alive and owes no answer. */
    boolean hears(KnownPeer peer) {
        boolean owes = peer.elsewhere == null
                && peer.unheard >= ASKED_AFTER
                && peer.heardNs <= peer.unheardFromNs
                && context.now() - peer.wordAskedNs >= PATIENCE_NS;
        return !owes && contacts.alive(peer);
    }
}
