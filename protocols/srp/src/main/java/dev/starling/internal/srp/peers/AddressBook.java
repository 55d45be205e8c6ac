package dev.starling.internal.srp.peers;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.crypto.Hashes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of public peers that can be reached without an introduction (docs/protocol/srp.md §21). Two tables
 * resist eclipse attacks, as Heilman et al. recommend ("Eclipse Attacks on Bitcoin's Peer-to-Peer Network", 2015):
 * <em>new</em> addresses have only been reported, and <em>tried</em> addresses have responded to a probe that this peer
 * initiated. A secret hash assigns each address a single slot. Repeating an address therefore gains nothing, one
 * network can reach only an eighth of a table, and an address retains its slot while it responds.
 */
public final class AddressBook {
    /** The size of the tried table. */
    public static final int TRIED = 64;

    static final int NEW = 128;

    /**
     * The number of tried slots that one network can occupy. The next constant is the number of new slots that one
     * source network can fill.
     */
    static final int TRIED_PER_NETWORK = TRIED / 8;

    static final int NEW_PER_SOURCE = NEW / 8;

    /**
     * The number of consecutive unanswered probes after which a tried address can be replaced. A new address can be
     * replaced after one.
     */
    static final int FAILURES_MAX = 3;

    private static final long RETRY_NS = 60_000_000_000L;
    private static final int DOUBLINGS_MAX = 4;

    /** A peer's id and endpoint, as reported by itself or by another peer. */
    public record Address(Bytes id, Endpoint at) {}

    private static final class Entry {
        final Address address;
        int failures;
        long dueNs = Long.MIN_VALUE;

        Entry(Address address) {
            this.address = address;
        }
    }

    private final byte[] secret;
    /** The entries by slot, with the tried table first. The iteration order depends only on the slot numbers. */
    private final Map<Integer, Entry> slots = new HashMap<>(0);

    /**
     * Creates an empty book.
     *
     * @param secret the hash key; it is the same in every run, so that persisted addresses return to their slots
     */
    public AddressBook(byte[] secret) {
        this.secret = secret.clone();
    }

    /** Adds an address to the new table. The peer at {@code source} has reported it or owns it. */
    public void addNew(Address address, Endpoint source) {
        if (slotOf(address.at()) >= 0) {
            return;
        }
        int slot = TRIED + slotFor(network(source), NEW_PER_SOURCE, address.at(), NEW);
        Entry holder = slots.get(slot);
        if (holder == null || holder.failures > 0) {
            slots.put(slot, new Entry(address));
        }
    }

    /**
     * Moves an address to the tried table, because it has responded to a locally initiated probe in this or an earlier
     * run.
     */
    public void markTried(Address address) {
        int before = slotOf(address.at());
        int slot = slotFor(network(address.at()), TRIED_PER_NETWORK, address.at(), TRIED);
        Entry holder = slots.get(slot);
        Entry entry = new Entry(address);
        Entry old = slots.remove(before);
        entry.dueNs = old == null ? Long.MIN_VALUE : old.dueNs;
        if (holder == null || slot == before || holder.failures >= FAILURES_MAX) {
            slots.put(slot, entry);
        } else if (before >= 0) {
            slots.put(before, entry);
        }
    }

    /**
     * Returns an address to probe, from the tried or new table with equal probability, or null if no address is due.
     * The probe counts as failed until the address responds.
     *
     * @param online whether any peer is connected; if not, a missing response is not held against the address
     */
    public @Nullable Address draw(RandomGenerator random, Predicate<Address> wanted, boolean online, long nowNs) {
        List<Entry> tried = new ArrayList<>();
        List<Entry> untried = new ArrayList<>();
        slots.forEach((slot, entry) -> {
            if (entry.dueNs <= nowNs && wanted.test(entry.address)) {
                (slot < TRIED ? tried : untried).add(entry);
            }
        });
        List<Entry> from = tried.isEmpty() || (!untried.isEmpty() && random.nextBoolean()) ? untried : tried;
        if (from.isEmpty()) {
            return null;
        }
        Entry entry = from.get(random.nextInt(from.size()));
        entry.dueNs = nowNs + (RETRY_NS << Math.min(entry.failures, DOUBLINGS_MAX));
        entry.failures += online ? 1 : 0;
        return entry.address;
    }

    /** Returns the tried addresses. */
    public List<Address> tried() {
        List<Address> found = new ArrayList<>();
        slots.forEach((slot, entry) -> {
            if (slot < TRIED) {
                found.add(entry.address);
            }
        });
        return found;
    }

    /** Returns the number of addresses in both tables. */
    public int size() {
        return slots.size();
    }

    private int slotOf(Endpoint at) {
        for (Map.Entry<Integer, Entry> each : slots.entrySet()) {
            if (each.getValue().address.at().equals(at)) {
                return each.getKey();
            }
        }
        return -1;
    }

    /** Returns the slot of an address. The host selects one of the few slots that the network can reach. */
    private int slotFor(long network, int reach, Endpoint at, int table) {
        return hash(table, network, hash(reach, network, host(at)) % reach) % table;
    }

    private int hash(int purpose, long first, long second) {
        byte[] text = ByteBuffer.allocate(Integer.BYTES + 2 * Long.BYTES)
                .putInt(purpose)
                .putLong(first)
                .putLong(second)
                .array();
        return ByteBuffer.wrap(Hashes.sha256(secret, text)).getInt() >>> 1;
    }

    /**
     * Returns the network of an endpoint: its /16, which is harder to obtain than a /24, or its /32 for IPv6. A
     * loopback or private address does not identify an owner, so each such host counts as its own network.
     */
    private static long network(Endpoint at) {
        IpAddress ip = at.ip();
        return isLocal(ip) ? host(at) : ip.v4() ? ip.low() >>> 16 : ip.high() >>> 32 << 32;
    }

    /**
     * Returns the host of an endpoint. For a public address the port is ignored, because ports cost an attacker
     * nothing.
     */
    private static long host(Endpoint at) {
        IpAddress ip = at.ip();
        return isLocal(ip) ? ip.low() << 16 | at.port() : ip.v4() ? ip.low() : ip.high();
    }

    private static boolean isLocal(IpAddress ip) {
        return ip.isLoopback() || ip.isPrivate();
    }
}
