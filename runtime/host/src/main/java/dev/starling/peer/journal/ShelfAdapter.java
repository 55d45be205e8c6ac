package dev.starling.peer.journal;

import dev.starling.core.Bytes;
import dev.starling.peer.ProtocolStore;
import dev.starling.peer.Shelf;
import java.util.List;

/** Presents an application's own {@link ProtocolStore} to a protocol that uses the deprecated interface. */
@SuppressWarnings("deprecation")
public record ShelfAdapter(ProtocolStore store) implements Shelf {
    @Override
    public List<Bytes> records() {
        return store.records();
    }

    @Override
    public void add(Bytes record) {
        store.add(record);
    }

    @Override
    public void remove(Bytes record) {
        store.remove(record);
    }

    @Override
    public Bytes whole() {
        return store.readBlob();
    }

    @Override
    public void whole(Bytes content) {
        store.writeBlob(content);
    }
}
