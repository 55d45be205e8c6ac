package dev.starling.kad;

import dev.starling.core.Bytes;
import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Finds the nodes closest to a key, and optionally stores a record on them. */
final class PlaceAim implements Aim {
    private final Bytes key;
    private final Optional<KadMessage> keep;

    PlaceAim(Bytes key, Optional<KadMessage> keep) {
        this.key = key;
        this.keep = keep;
    }

    @Override
    public KadMessage question() {
        return KadMessage.about(KadMessage.Type.FIND_NODE, key);
    }

    @Override
    public boolean heard(KadPeer from, KadMessage answer, Consumer<KadNews> tell) {
        return false;
    }

    @Override
    public boolean listens() {
        return false;
    }

    @Override
    public Optional<KadMessage> leaves(KadPeer with) {
        return keep;
    }

    @Override
    public KadNews outcome(List<KadPeer> closest, List<KadPeer> taken, int asked) {
        if (keep.isEmpty()) {
            return new KadNews.Done(closest, asked);
        }
        return taken.isEmpty()
                ? new KadNews.Failed(
                        KadNews.Reason.REFUSED, "none of the " + closest.size() + " closest peers accepted the record")
                : new KadNews.Done(taken, asked);
    }
}
