package dev.starling.internal.groups;

import dev.starling.internal.host.WorldDriver;
import dev.starling.internal.host.spi.GroupService;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.host.spi.PeerSettings;

/** The two implementations of {@link GroupService.Factory}, of which a world passes one to each peer. */
@SuppressWarnings("exports") // Only the worlds use this class.
public final class Groups {
    private Groups() {}

    /** Returns groups that bind their sockets when the peer opens. */
    public static GroupService eager(InternalPeer peer, PeerSettings options, WorldDriver driver) {
        return create(peer, options, driver, /* lazy= */ false);
    }

    /**
     * Returns groups that bind their sockets on first use, unless the options or the stored state need them at once. The world's datagram
     * driver must be usable from any thread.
     */
    public static GroupService lazy(InternalPeer peer, PeerSettings options, WorldDriver driver) {
        return create(peer, options, driver, /* lazy= */ true);
    }

    private static GroupService create(InternalPeer peer, PeerSettings options, WorldDriver driver, boolean lazy) {
        return options.isSrpEnabled()
                ? new SrpHost(peer, options, driver, lazy)
                : new DisabledGroups(peer.label(), options, driver);
    }
}
