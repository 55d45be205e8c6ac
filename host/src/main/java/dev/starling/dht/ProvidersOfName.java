package dev.starling.dht;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Hashes;
import dev.starling.kad.KadNews;
import dev.starling.kad.KadWish;
import dev.starling.kad.wire.KadPeer;
import dev.starling.topics.Discovery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Discovers peers through the DHT. As in go-libp2p, each peer announces itself as a provider of the SHA-256 hash of a
 * shared name. Runs on the host's event loop.
 */
final class ProvidersOfName implements Discovery {
    private static final long SECOND = 1_000_000_000L;
    private static final long FIRST_PAUSE_NS = 5 * SECOND;
    /**
     * The longest backoff between lookups. A lookup queries dozens of nodes, and peers that join later find this one
     * anyway.
     */
    private static final long LONGEST_PAUSE_NS = 600 * SECOND;

    /**
     * The interval between announcements. Nodes return the newest providers first, and some serve addresses for only
     * this long.
     */
    private static final long TELL_AGAIN_NS = 1800 * SECOND;

    private static final int FIRST = 10;
    private static final int LAST = 4;

    private static final class Common {
        final Bytes key;
        /** The addresses that were last announced, and the time at which the announcement must be renewed. */
        List<Multiaddr> told = List.of();

        long toldUntilNs;
        boolean telling;
        long lookNs = Long.MIN_VALUE;
        long pauseNs = FIRST_PAUSE_NS;

        Common(String name) {
            key = Multihash.sha2_256(Bytes.wrap(Hashes.sha256(Bytes.utf8(name).shared())))
                    .bytes();
        }
    }

    private final Membership membership;
    private final Map<String, Common> names = new HashMap<>();

    ProvidersOfName(Membership membership) {
        this.membership = membership;
    }

    @Override
    public void look(String name, Consumer<? super PeerId> found) {
        Common common = names.computeIfAbsent(name, Common::new);
        long nowNs = membership.host().home().nowNs();
        tell(common, nowNs);
        if (nowNs >= common.lookNs) {
            common.lookNs = nowNs + common.pauseNs;
            common.pauseNs = Math.min(2 * common.pauseNs, LONGEST_PAUSE_NS);
            search(common.key, peer -> {
                membership.learned(peer);
                found.accept(peer.id());
            });
        }
    }

    /**
     * Uses the first and the last providers found. If malicious nodes surround a key, the honest nodes beyond them
     * respond last.
     */
    private void search(Bytes key, Consumer<KadPeer> take) {
        List<KadPeer> named = new ArrayList<>();
        membership.begin(
                new KadWish.FindProviders(key),
                news -> {
                    if (news instanceof KadNews.Provider(KadPeer peer)) {
                        named.add(peer);
                        if (named.size() <= FIRST) {
                            take.accept(peer);
                        }
                    } else if (news instanceof KadNews.Done) {
                        named.stream()
                                .skip(Math.max(FIRST, named.size() - LAST))
                                .forEach(take);
                    }
                },
                KadNews.Done::peers);
    }

    /** Announces this peer if its addresses have changed or the last announcement is about to expire. */
    private void tell(Common common, long nowNs) {
        List<Multiaddr> addresses = membership.addresses();
        if (common.telling || addresses.isEmpty() || (addresses.equals(common.told) && nowNs < common.toldUntilNs)) {
            return;
        }
        common.telling = true;
        membership.begin(
                new KadWish.Provide(common.key),
                news -> {
                    if (news instanceof KadNews.Done) {
                        common.told = addresses;
                        common.toldUntilNs = nowNs + Math.min(TELL_AGAIN_NS, membership.addressesToldNs());
                    }
                    common.telling &= !(news instanceof KadNews.Done || news instanceof KadNews.Failed);
                },
                KadNews.Done::peers);
    }

    /** Stops announcing. Records on other nodes remain until they expire. */
    @Override
    public void leave(String name) {
        Common common = names.remove(name);
        if (common != null) {
            membership.withdraw(new KadWish.Provide(common.key));
        }
    }
}
