package dev.starling.internal.spaces.keys;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.crypto.SealedBox;
import dev.starling.internal.core.crypto.X25519;
import dev.starling.internal.spaces.acts.ActLog;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.acts.Entry;
import dev.starling.internal.spaces.acts.Roster;
import dev.starling.internal.spaces.acts.Wire;
import dev.starling.spaces.Role;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a space that one device holds. It derives them from the acts alone, so they need no storage of their own. It trusts no box and
 * no link that it cannot verify. This class is not thread-safe.
 */
public final class Keyring {
    private final ActLog log;
    private final Bytes device;
    private final byte[] secret;

    private final SortedMap<Bytes, Bytes> held = new TreeMap<>();
    /** The shares of each key, including wrong ones. */
    private final Map<Bytes, List<Body.Shares>> shares = new HashMap<>();
    /** The keys that each held key opens by a correct link. */
    private final Map<Bytes, Set<Bytes>> links = new HashMap<>();
    /** The acts that some key names as its cause. A new key needs to name only the others. */
    private final Set<Bytes> covered = new HashSet<>();

    /** The X25519 key of each device, or empty if its public key is unusable. */
    private final Map<Bytes, Optional<byte[]>> exchangeKeys = new HashMap<>();
    /** The correct box for each seat, of the key {@link #boxedKey}. */
    private final Map<Bytes, Optional<Bytes>> boxes = new HashMap<>();

    private Bytes boxedKey = Bytes.EMPTY;
    private int actsRead;
    /** The X25519 secret of the recovery key, while this device joins with it. */
    private byte @Nullable [] recoverySecret;

    public Keyring(ActLog log, Identity identity) {
        this.log = log;
        device = identity.publicKey();
        secret = X25519.fromEd25519Seed(identity.seed().backingArray());
    }

    /** Reads the acts that the log has gained, and returns whether they have opened a key. */
    public boolean update() {
        int before = held.size();
        List<Entry> added = log.entries().subList(actsRead, log.entries().size());
        actsRead += added.size();
        SequencedSet<Bytes> touched = new LinkedHashSet<>();
        for (Entry entry : added) {
            if (entry.body() instanceof Body.NewKey key) {
                covered.addAll(key.causes());
                shares.computeIfAbsent(entry.id(), any -> new ArrayList<>()).add(key.shares());
                touched.add(entry.id());
            } else if (entry.body() instanceof Body.ShareKey share) {
                shares.computeIfAbsent(share.key(), any -> new ArrayList<>()).add(share.shares());
                touched.add(share.key());
            }
        }
        // The newest key usually opens all others by links, which cost far less than boxes.
        for (Bytes id : touched.reversed()) {
            if (held.containsKey(id) || openBox(id)) {
                followLinks(id);
            }
        }
        return held.size() > before;
    }

    /** Also opens the boxes for the recovery key from now on, or stops that. */
    public void useRecoveryKey(@Nullable Identity key) {
        recoverySecret = key == null ? null : X25519.fromEd25519Seed(key.seed().backingArray());
        if (key != null) {
            new TreeSet<>(shares.keySet())
                    .stream().filter(id -> !held.containsKey(id) && openBox(id)).forEach(this::followLinks);
        }
    }

    private boolean openBox(Bytes id) {
        for (Body.Shares some : shares.getOrDefault(id, List.of())) {
            for (Map.Entry<Bytes, Bytes> box : some.boxes().entrySet()) {
                byte[] opener =
                        box.getKey().equals(log.space()) ? recoverySecret : isOwnSeat(box.getKey()) ? secret : null;
                if (opener != null) {
                    byte[] key = SealedBox.open(box.getValue().backingArray(), X25519.publicKey(opener), opener);
                    if (key != null && isKey(id, Bytes.wrap(key))) {
                        held.put(id, Bytes.wrap(key));
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private boolean isOwnSeat(Bytes seat) {
        return log.get(seat).body() instanceof Body.Join join && join.device().equals(device);
    }

    private boolean isKey(Bytes id, Bytes key) {
        return log.get(id).body() instanceof Body.NewKey act && act.commitment().equals(commitmentOf(key));
    }

    private void followLinks(Bytes first) {
        Deque<Bytes> open = new ArrayDeque<>(List.of(first));
        for (Bytes id = open.poll(); id != null; id = open.poll()) {
            Bytes key = key(id).orElseThrow();
            Set<Bytes> targets = links.computeIfAbsent(id, any -> new TreeSet<>());
            for (Body.Shares some : shares.getOrDefault(id, List.of())) {
                some.links().forEach((other, link) -> {
                    Bytes otherKey = mask(key, other, link);
                    if (isKey(other, otherKey) && targets.add(other) && held.put(other, otherKey) == null) {
                        open.add(other);
                    }
                });
            }
        }
    }

    /** Returns the key that an act has introduced, if this device holds it. */
    public Optional<Bytes> key(Bytes id) {
        return Optional.ofNullable(held.get(id));
    }

    public boolean isEmpty() {
        return held.isEmpty();
    }

    /** Returns the id of the key to write with: the lowest of those that a member has made in this epoch. */
    public Optional<Bytes> current(Roster roster) {
        return held.keySet().stream()
                .filter(id -> ((Body.NewKey) log.get(id).body()).epoch().equals(roster.epoch())
                        && log.get(id).act().seat().flatMap(roster::seat).isPresent())
                .findFirst();
    }

    /** Returns the act that is missing for all persons' devices to hold a current key and, through that, all keys of this device. */
    public Optional<Body> missingAct(Roster roster, RandomGenerator random) {
        Bytes id = current(roster).orElse(null);
        if (id != null) {
            Body.Shares missing = missingShares(id, key(id).orElseThrow(), roster);
            return missing.isEmpty() ? Optional.empty() : Optional.of(new Body.ShareKey(id, missing));
        }
        byte[] key = new byte[Wire.ID_BYTES];
        random.nextBytes(key);
        Set<Bytes> causes = new TreeSet<>(shares.keySet());
        roster.exclusions().forEach(entry -> causes.add(entry.id()));
        causes.removeAll(covered);
        Bytes fresh = Bytes.wrap(key);
        return Optional.of(new Body.NewKey(
                commitmentOf(fresh), roster.epoch(), causes, missingShares(Bytes.EMPTY, fresh, roster)));
    }

    private Body.Shares missingShares(Bytes id, Bytes key, Roster roster) {
        Set<Map.Entry<Bytes, Bytes>> existing = new HashSet<>();
        shares.getOrDefault(id, List.of())
                .forEach(some -> existing.addAll(some.boxes().entrySet()));
        Map<Bytes, Bytes> newBoxes = new TreeMap<>();
        // The space's id stands for the recovery key, so that a keeper and that key suffice when all devices are lost.
        List<Roster.Seat> recipients = new ArrayList<>(roster.seats());
        recipients.add(
                new Roster.Seat(log.space(), log.invitation(log.space()).key(), log.space(), Role.ADMINISTRATOR));
        for (Roster.Seat seat : recipients) {
            if (seat.role() != Role.KEEPER) {
                box(key, seat)
                        .filter(box -> !existing.contains(Map.entry(seat.id(), box)))
                        .ifPresent(box -> newBoxes.put(seat.id(), box));
            }
        }
        Set<Bytes> reached = new HashSet<>();
        reach(id, reached);
        Map<Bytes, Bytes> newLinks = new TreeMap<>();
        for (Entry other : roster.all(Body.NewKey.class).reversed()) {
            Bytes otherKey = held.get(other.id());
            if (otherKey != null && !reached.contains(other.id())) {
                newLinks.put(other.id(), mask(key, other.id(), otherKey));
                reach(other.id(), reached);
            }
        }
        return new Body.Shares(newBoxes, newLinks);
    }

    private void reach(Bytes first, Set<Bytes> reached) {
        Deque<Bytes> open = new ArrayDeque<>(List.of(first));
        for (Bytes id = open.poll(); id != null; id = open.poll()) {
            if (reached.add(id)) {
                open.addAll(links.getOrDefault(id, Set.of()));
            }
        }
    }

    /** Returns the only correct box of a key for a seat. Its ephemeral key is derived, so that every holder can verify it. */
    private Optional<Bytes> box(Bytes key, Roster.Seat seat) {
        if (!key.equals(boxedKey)) {
            boxedKey = key;
            boxes.clear();
        }
        return boxes.computeIfAbsent(
                seat.id(),
                id -> exchangeKeys
                        .computeIfAbsent(
                                seat.device(), own -> Optional.ofNullable(X25519.fromEd25519Public(own.backingArray())))
                        .map(recipient -> Bytes.wrap(SealedBox.seal(
                                key.backingArray(), recipient, derive(key, "box", id, X25519.KEY_BYTES)))));
    }

    /** Encrypts or decrypts the key with the id {@code other}. Each pad is used for one value only. */
    private static Bytes mask(Bytes key, Bytes other, Bytes value) {
        byte[] masked = derive(key, "link", other, Wire.ID_BYTES);
        for (int i = 0; i < masked.length; i++) {
            masked[i] ^= value.at(i);
        }
        return Bytes.wrap(masked);
    }

    private static Bytes commitmentOf(Bytes key) {
        return Bytes.wrap(derive(key, "commitment", Bytes.EMPTY, Wire.ID_BYTES));
    }

    static byte[] derive(Bytes key, String purpose, Bytes subject, int length) {
        Bytes info = Bytes.concat(Bytes.utf8("starling-space-" + purpose + ":"), subject);
        return Hashes.hkdfSha256(key.backingArray(), info.backingArray(), length);
    }
}
