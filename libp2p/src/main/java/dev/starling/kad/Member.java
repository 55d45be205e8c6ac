package dev.starling.kad;

import dev.starling.core.Env;
import dev.starling.kad.wire.KadKey;
import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;
import java.util.List;

/** The member that a quest belongs to. */
interface Member {
    KadConfig config();

    /** Of the input that is being handled. */
    Env<? super KadOutput> env();

    /** The known peers that are closest to a key, nearest first. */
    List<KadPeer> closest(KadKey to);

    /** Peers of somebody's answer that may be asked: not ourselves, and only where we may go. */
    List<KadPeer> usable(List<KadPeer> told);

    /** What we would answer somebody else. */
    KadMessage answer(KadMessage question);

    void ask(KadPeer peer, KadMessage question, Asks.Asker asker);

    NetworkSize size();
}
