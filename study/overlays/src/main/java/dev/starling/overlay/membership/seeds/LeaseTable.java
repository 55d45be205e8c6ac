package dev.starling.overlay.membership.seeds;

import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/** A seed's table of registered members and their leases. */
final class LeaseTable {
    /** A member's lease, with the member's position in the sampling array. */
    private static final class Lease {
        int position;
        long untilNs;
    }

    private final int max;
    /** The leases in order of expiry. */
    private final Map<Integer, Lease> leases = new LinkedHashMap<>(0);

    private int[] peers = {};

    LeaseTable(int max) {
        this.max = max;
    }

    int size() {
        return leases.size();
    }

    /** Creates or renews a lease. Returns false if the table is full. */
    boolean renew(int peer, long untilNs) {
        Lease lease = leases.remove(peer);
        if (lease == null) {
            if (leases.size() == max) {
                return false;
            }
            lease = new Lease();
            lease.position = leases.size();
            peers = lease.position == peers.length ? Arrays.copyOf(peers, Math.max(8, 2 * lease.position)) : peers;
            peers[lease.position] = peer;
        }
        lease.untilNs = untilNs;
        leases.put(peer, lease);
        return true;
    }

    void end(int peer) {
        Lease lease = leases.remove(peer);
        if (lease != null) {
            // Move the last peer into the freed position.
            int last = peers[leases.size()];
            peers[lease.position] = last;
            if (last != peer) {
                Lease moved = leases.get(last);
                if (moved == null) {
                    throw new IllegalStateException("peer " + last + " is listed but has no lease");
                }
                moved.position = lease.position;
            }
        }
    }

    /** Removes the expired leases. */
    void expire(long nowNs) {
        Iterator<Map.Entry<Integer, Lease>> oldest = leases.entrySet().iterator();
        while (oldest.hasNext()) {
            Map.Entry<Integer, Lease> first = oldest.next();
            if (first.getValue().untilNs > nowNs) {
                return;
            }
            end(first.getKey());
            oldest = leases.entrySet().iterator();
        }
    }

    /** Returns up to {@code count} random members other than {@code except}. */
    int[] sample(int count, int except, RandomGenerator random) {
        int size = leases.size();
        int[] drawn = new int[Math.min(count, size)];
        int at = 0;
        for (int i = 0; i < size && at < drawn.length; i++) {
            if (drawn.length < size) {
                // A partial Fisher–Yates shuffle moves the drawn peers to the front.
                int position = i + random.nextInt(size - i);
                swap(i, position);
            }
            if (peers[i] != except) {
                drawn[at++] = peers[i];
            }
        }
        return Arrays.copyOf(drawn, at);
    }

    private void swap(int one, int other) {
        int peer = peers[one];
        peers[one] = peers[other];
        peers[other] = peer;
        updatePosition(one);
        updatePosition(other);
    }

    private void updatePosition(int at) {
        Lease lease = leases.get(peers[at]);
        if (lease != null) {
            lease.position = at;
        }
    }
}
