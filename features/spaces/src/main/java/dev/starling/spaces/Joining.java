package dev.starling.spaces;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.spaces.sync.Refusal;
import dev.starling.internal.spaces.sync.Replica;
import dev.starling.internal.spaces.sync.Session;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Asks the members that a link names for a seat, all at once and repeatedly, until one admits this device or refuses the invitation. */
final class Joining {
    private static final Duration PAUSE = Duration.ofSeconds(3);

    private final SpaceDriver driver;
    private final Replica replica;
    private final Link link;

    // The space's lock guards these fields.
    private @Nullable Refusal refusal;
    private boolean prepared;
    private boolean reached;
    private boolean over;

    Joining(SpaceDriver driver, Link link) {
        this.driver = driver;
        this.link = link;
        replica = driver.replica;
    }

    /** Blocks until this device is a member with a key and the present content, and otherwise throws. */
    void run(Duration timeout) {

        Map<Bytes, List<Multiaddr>> contacts = contacts();
        long mark = driver.request(() -> {
            contacts.forEach(driver.links::addContact);
            driver.links.hurry();
            if (link.invitation().equals(link.space())) {
                replica.keyring().useRecoveryKey(link.key());
                replica.maintain();
            }
            return replica.raiseMark();
        });
        contacts.keySet().forEach(device -> driver.host().spawn("space join", () -> ask(device)));
        boolean joined;
        try {
            var unused = driver.await(() -> isFinal(refusal) || isComplete(mark), timeout);
            joined = driver.read(() -> isComplete(mark));
        } finally {
            driver.change(() -> {
                over = true;
                // This seals the keys that the recovery key has opened to this device.
                replica.maintain();
                replica.keyring().useRecoveryKey(null);
            });
        }
        if (!joined) {
            throw driver.read(this::failure);
        }
        if (driver.host().store().isPresent() && !driver.awaitStored(Spaces.STORE_TIMEOUT)) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "this device has joined, but cannot store the space; check the disk and its free space, and join again");
        }
    }

    private Map<Bytes, List<Multiaddr>> contacts() {
        Map<Bytes, List<Multiaddr>> contacts = new LinkedHashMap<>();
        for (Multiaddr address : link.contacts()) {
            address.peerId()
                    .flatMap(SpaceDriver::deviceOf)
                    .filter(device -> !device.equals(replica.identity().publicKey()))
                    .map(device -> contacts.computeIfAbsent(device, any -> new ArrayList<>()))
                    .filter(known -> address.withoutPeerId().isPresent())
                    .ifPresent(known -> known.add(address));
        }
        return contacts;
    }

    private boolean isComplete(long mark) {
        return driver.links.confirmedMark() >= mark
                && replica.seat()
                        .filter(seat ->
                                seat.role() == Role.KEEPER || !replica.keyring().isEmpty())
                        .isPresent();
    }

    private static boolean isFinal(@Nullable Refusal reason) {
        return reason == Refusal.EXPIRED
                || reason == Refusal.WITHDRAWN
                || reason == Refusal.USED_UP
                || reason == Refusal.REMOVED;
    }

    private void ask(Bytes device) {
        try {
            do {
                if (driver.request(this::needsSeat)) {
                    tryOnce(device);
                }
            } while (!driver.await(() -> over, PAUSE) && !driver.hasEnded());
        } catch (PeerException closed) {
            // The peer has closed.
        }
    }

    /** A device may learn only now that it has lost its earlier seat. */
    private boolean needsSeat() {
        if (replica.seat().isEmpty() && !prepared) {
            prepared = true;
            replica.join(link.invitation(), link.key());
        }
        return replica.seat().isEmpty();
    }

    private void tryOnce(Bytes device) {
        try {
            Session session = driver.links.run(driver.links.open(device), device, /* calling= */ true);
            driver.change(() -> {
                reached = true;
                // Once a member has admitted this device, the refusal of a less informed one means nothing.
                if (!isFinal(refusal) && replica.seat().isEmpty()) {
                    refusal = session.refusal().orElse(refusal);
                }
            });
        } catch (PeerException unreachable) {
            // Another contact or a later attempt may succeed.
        }
    }

    private PeerException failure() {
        if (replica.seat().isPresent()) {
            return new PeerException(
                    PeerException.Code.TIMEOUT,
                    "this device has been admitted, and waits for "
                            + (replica.keyring().isEmpty()
                                    ? "the key, which a keeper lacks; it gets that once a member's device has been online"
                                    : "the rest of the content")
                            + "; that continues whenever this device is online, and joining again waits for it");
        }
        String ended = switch (Optional.ofNullable(refusal).orElse(Refusal.UNKNOWN)) {
            case EXPIRED -> "has expired, unless the clock of its inviter or of the member that was asked is wrong";
            case WITHDRAWN -> "has been withdrawn, or its inviter has been removed";
            case USED_UP -> "has been used already";
            case REMOVED -> "has admitted this device before, which has since been removed";
            case UNKNOWN, FULL, MALFORMED, RESET -> null;
        };
        if (ended != null) {
            return new PeerException(PeerException.Code.NOT_FOUND, "the invitation " + ended + "; ask for a new one");
        }
        return new PeerException(
                PeerException.Code.TIMEOUT,
                refusal == Refusal.FULL
                        ? "the members that were reached have no room for another device; raise their quotas"
                        : reached
                                ? "the members that were reached do not know the invitation; try again when the inviting"
                                        + " device has been online"
                                : "no member that the link names is reachable; try again when one is online, and use"
                                        + " the same seed as they do, or name another member");
    }
}
