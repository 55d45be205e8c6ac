package dev.starling.internal.ipfs.gateway;

import dev.starling.encoding.Cid;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsPath;
import dev.starling.ipfs.IpfsRetrieval;
import dev.starling.peer.PeerException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** All the lookups and retrievals of one request, which end when its client leaves. Only {@link #cancel} is thread-safe. */
final class Fetch implements AutoCloseable {
    private final Ipfs ipfs;
    private final boolean onlyLocal;
    private @Nullable IpfsRetrieval main;

    // The following fields are guarded by this object.
    private final List<IpfsRetrieval> retrievals = new ArrayList<>();
    private @Nullable Thread lookingUp;
    private boolean cancelled;

    Fetch(Ipfs ipfs, boolean onlyLocal) {
        this.ipfs = ipfs;
        this.onlyLocal = onlyLocal;
    }

    boolean isOnlyLocal() {
        return onlyLocal;
    }

    /** Returns the request's retrieval. The first call decides the root whose providers it looks for. */
    IpfsRetrieval of(IpfsPath path) {
        return of(path.cid().orElseThrow());
    }

    IpfsRetrieval of(Cid root) {
        if (main == null) {
            main = another(root);
        }
        return main;
    }

    /** Returns a new retrieval, which the caller may close early. */
    synchronized IpfsRetrieval another(Cid root) {
        checkNotCancelled();
        IpfsRetrieval retrieval = onlyLocal ? ipfs.retrieveLocally(root) : ipfs.retrieve(root);
        retrievals.add(retrieval);
        return retrieval;
    }

    /** Runs the lookup of a name. It uses no files, so unlike a retrieval it can be ended with an interrupt. */
    <T> T interruptibly(Supplier<T> lookup) {
        synchronized (this) {
            checkNotCancelled();
            lookingUp = Thread.currentThread();
        }
        try {
            return lookup.get();
        } finally {
            synchronized (this) {
                lookingUp = null;
            }
        }
    }

    synchronized void checkNotCancelled() {
        if (cancelled) {
            throw new PeerException(PeerException.Code.CLOSED, "the client has left");
        }
    }

    synchronized boolean isCancelled() {
        return cancelled;
    }

    /** Makes the current and all later operations fail. */
    void cancel() {
        List<IpfsRetrieval> open;
        synchronized (this) {
            cancelled = true;
            if (lookingUp != null) {
                lookingUp.interrupt();
            }
            open = List.copyOf(retrievals);
        }
        open.forEach(IpfsRetrieval::close);
    }

    @Override
    public void close() {
        cancel();
    }
}
