package dev.starling.node.spaces;

import dev.starling.encoding.PeerId;
import dev.starling.peer.PeerException;
import dev.starling.spaces.Receipt;
import dev.starling.spaces.Space;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The waits for the other replicas of a space, in a command that has only just connected and is about to end. */
public record Confirmations(Space space, PeerId self, Duration timeout) {
    private static final Duration CATCH_UP = Duration.ofSeconds(5);

    /** After the first confirmation, the other connected devices get this long. */
    private static final Duration STRAGGLERS = Duration.ofSeconds(2);

    private static final Duration DISK = Duration.ofSeconds(30);

    /** Returns whether the space has no other device that could confirm anything. */
    public boolean isAlone() {
        return others().isEmpty();
    }

    private List<PeerId> others() {
        return space.members().stream()
                .flatMap(member -> member.devices().stream())
                .filter(device -> !device.equals(self))
                .toList();
    }

    /**
     * Gives all devices a short time to connect and to confirm everything so far. A keeper responds before a member behind a NAT, and may
     * pass on that member's confirmation.
     */
    public Set<PeerId> survey() {
        Receipt receipt = space.receipt();
        var _ = receipt.await(
                progress -> holders(progress).containsAll(others())
                        && space.connected().containsAll(others()),
                briefly());
        return holders(receipt.progress());
    }

    private Duration briefly() {
        return Collections.min(List.of(timeout, CATCH_UP));
    }

    /** Gets the changes of a replica that is online. A removal would otherwise withdraw them. Returns false if none has responded. */
    public boolean catchUp() {
        return isAlone() || space.awaitSynced(briefly());
    }

    /**
     * Waits until this device and another one have stored everything so far, and returns the others that have.
     *
     * @throws PeerException with {@code STORAGE} if this device cannot store it
     */
    public Set<PeerId> await() {
        Receipt receipt = requireSaved();
        return !isAlone() && space.awaitSynced(timeout) ? withStragglers(receipt) : holders(receipt.progress());
    }

    /**
     * Waits until this device has stored everything so far, and returns the receipt for that.
     *
     * @throws PeerException with {@code STORAGE} if it cannot
     */
    public Receipt requireSaved() {
        Receipt receipt = space.receipt();
        if (!receipt.await(Receipt.Progress::saved, DISK)) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "this device cannot store the space; check the disk and its free space");
        }
        return receipt;
    }

    /**
     * Waits until a new device has stored everything so far, or has disconnected, and returns the devices that have stored it. A guest
     * that has what it needs ends its command, possibly before it has been asked for a confirmation.
     *
     * @throws PeerException with {@code STORAGE} if this device cannot store it, and with {@code TIMEOUT} if the guest does neither
     */
    public Set<PeerId> awaitGuest(PeerId guest) {
        Receipt receipt = requireSaved();
        if (!receipt.await(
                progress ->
                        holders(progress).contains(guest) || !space.connected().contains(guest),
                timeout)) {
            throw new PeerException(
                    PeerException.Code.TIMEOUT,
                    "the guest has been admitted, but lacks some of the content; it gets the rest when it is online"
                            + " together with a member or keeper, as with 'starling up'");
        }
        return withStragglers(receipt);
    }

    private Set<PeerId> withStragglers(Receipt receipt) {
        var _ = receipt.await(progress -> holders(progress).containsAll(space.connected()), STRAGGLERS);
        return holders(receipt.progress());
    }

    /** Waits until one device has stored everything so far, and returns false after the timeout. */
    public boolean awaitFrom(PeerId device) {
        return space.receipt().await(progress -> holders(progress).contains(device), timeout);
    }

    private static Set<PeerId> holders(Receipt.Progress progress) {
        Set<PeerId> all = new TreeSet<>(progress.keepers());
        all.addAll(progress.devices());
        return all;
    }
}
