package dev.starling.internal.spaces.content;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.feeds.Branch;
import dev.starling.internal.spaces.feeds.CommitHeader;
import dev.starling.internal.spaces.feeds.Feed;
import dev.starling.internal.spaces.keys.Keyring;
import dev.starling.internal.spaces.keys.Seal;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** How far this device has decrypted a feed, and with which key it continues. */
final class FeedReader {
    final Feed feed;
    final Branch branch;
    final SortedSet<String> documents = new TreeSet<>();
    int read;
    int valid;

    @Nullable
    Seal seal;

    FeedReader(Feed feed, Branch branch) {
        this.feed = feed;
        this.branch = branch;
    }

    /** Skips the commits that a compaction has replaced. */
    void skipToFloor() {
        if (read <= branch.floor()) {
            read = branch.floor();
            documents.clear();
            release();
            seal = null;
        }
    }

    /** Prepares {@link #seal} for the next commit, and returns false if this device lacks its key. */
    boolean switchKey(Keyring keyring) {
        Optional<Bytes> id = CommitHeader.of(branch.commit(read)).flatMap(CommitHeader::key);
        if (id.isEmpty() && seal == null) {
            id = feed.cover().flatMap(Body.Cover::key);
        }
        Optional<Bytes> key = id.flatMap(keyring::key);
        if (key.isPresent()) {
            release();
            seal = new Seal(key.get(), feed.id());
        }
        return id.isEmpty() || key.isPresent();
    }

    void release() {
        if (seal != null) {
            seal.release();
        }
    }
}
