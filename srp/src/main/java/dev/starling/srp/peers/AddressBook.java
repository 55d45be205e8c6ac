package dev.starling.srp.peers;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.identity.Hashes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Public peers that can be reached without an introduction (docs/protocol/srp.md §21), in two tables as Heilman and others advise against eclipses
 * ("Eclipse Attacks on Bitcoin's Peer-to-Peer Network", 2015): <em>new</em> ones, of which we have only heard, and <em>tried</em> ones, which have answered when we
 * chose to ask. An address has one place, by a hash that others cannot compute. So saying it often gains nothing, a network reaches only an eighth of a table, and whoever
 * holds a place keeps it while it answers.
 */
public final class AddressBook {
    /** The most tried addresses. */
    public static final int TRIED = 64;

    static final int NEW = 128;

    /** Places that the addresses of one network have among the tried, and those that one network tells of among the new. */
    static final int TRIED_A_NETWORK = TRIED / 8;

    static final int NEW_A_SOURCE = NEW / 8;

    /** A tried address gives way after so many questions in a row without an answer, a new one after one. */
    static final int FAILURES_MAX = 3;

    private static final long AGAIN_NS = 60_000_000_000L;
    private static final int DOUBLINGS_MAX = 4;

    /** A peer, by its word or another's. */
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
    /** By place, the tried first. Iterated in an order that depends on these numbers alone. */
    private final Map<Integer, Entry> places = new HashMap<>(0);

    /** @param secret the same in every life, so that what was kept finds its places again */
    public AddressBook(byte[] secret) {
        this.secret = secret.clone();
    }

    /** A peer at {@code source} has told of this address, or it is its own. */
    public void heard(Address address, Endpoint source) {
        if (placeOf(address.at()) >= 0) {
            return;
        }
        int place = TRIED + place(network(source), NEW_A_SOURCE, address.at(), NEW);
        Entry holder = places.get(place);
        if (holder == null || holder.failures > 0) {
            places.put(place, new Entry(address));
        }
    }

    /** It has answered a question of our own choice, in this life or an earlier one. */
    public void answered(Address address) {
        int before = placeOf(address.at());
        int place = place(network(address.at()), TRIED_A_NETWORK, address.at(), TRIED);
        Entry holder = places.get(place);
        Entry entry = new Entry(address);
        Entry old = places.remove(before);
        entry.dueNs = old == null ? Long.MIN_VALUE : old.dueNs;
        if (holder == null || place == before || holder.failures >= FAILURES_MAX) {
            places.put(place, entry);
        } else if (before >= 0) {
            places.put(before, entry);
        }
    }

    /**
     * An address to ask, tried or new with the same chance; null when none is due. It counts as not answering until it has.
     *
     * @param online whether anybody answers us: if not, silence says nothing about it
     */
    public @Nullable Address draw(RandomGenerator random, Predicate<Address> wanted, boolean online, long nowNs) {
        List<Entry> tried = new ArrayList<>();
        List<Entry> untried = new ArrayList<>();
        places.forEach((place, entry) -> {
            if (entry.dueNs <= nowNs && wanted.test(entry.address)) {
                (place < TRIED ? tried : untried).add(entry);
            }
        });
        List<Entry> from = tried.isEmpty() || (!untried.isEmpty() && random.nextBoolean()) ? untried : tried;
        if (from.isEmpty()) {
            return null;
        }
        Entry entry = from.get(random.nextInt(from.size()));
        entry.dueNs = nowNs + (AGAIN_NS << Math.min(entry.failures, DOUBLINGS_MAX));
        entry.failures += online ? 1 : 0;
        return entry.address;
    }

    /** The tried addresses. */
    public List<Address> tried() {
        List<Address> found = new ArrayList<>();
        places.forEach((place, entry) -> {
            if (place < TRIED) {
                found.add(entry.address);
            }
        });
        return found;
    }

    /** How many there are in both tables. */
    public int size() {
        return places.size();
    }

    private int placeOf(Endpoint at) {
        for (Map.Entry<Integer, Entry> each : places.entrySet()) {
            if (each.getValue().address.at().equals(at)) {
                return each.getKey();
            }
        }
        return -1;
    }

    /** The host picks one of the few places that the network has. */
    private int place(long network, int reach, Endpoint at, int table) {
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

    /** The /16, which takes more to get than a /24; of IPv6 the /32. Loopback and private addresses say nothing about who has them. */
    private static long network(Endpoint at) {
        IpAddress ip = at.ip();
        return isNear(ip) ? host(at) : ip.v4() ? ip.low() >>> 16 : ip.high() >>> 32 << 32;
    }

    /** Ports are free, so they make no other host. */
    private static long host(Endpoint at) {
        IpAddress ip = at.ip();
        return isNear(ip) ? ip.low() << 16 | at.port() : ip.v4() ? ip.low() : ip.high();
    }

    private static boolean isNear(IpAddress ip) {
        return ip.isLoopback() || ip.isPrivate();
    }
}
