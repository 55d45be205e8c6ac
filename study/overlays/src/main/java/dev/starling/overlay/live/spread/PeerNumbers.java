package dev.starling.overlay.live.spread;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Maps the peer numbers that state machines use to the addresses on the wire. Number 0 is the local peer, and numbers
 * are never reused. Thread-safe.
 */
public final class PeerNumbers {
    public static final int SELF = 0;
    private static final int ENTRIES_MAX = 65_536;

    private final List<Multiaddr> addresses = new ArrayList<>();
    private final Map<PeerId, Integer> numbers = new HashMap<>();

    /**
     * Creates the table.
     *
     * @param self the local address, which like all addresses here includes the peer id
     */
    public PeerNumbers(Multiaddr self) {
        number(self);
    }

    /**
     * Returns a peer's number, assigning one if the peer is new.
     *
     * @throws IllegalArgumentException if the address has no peer id or the table is full
     */
    public synchronized int number(Multiaddr address) {
        PeerId id = address.peerId()
                .orElseThrow(() -> new IllegalArgumentException("an address without a peer id: " + address));
        Integer known = numbers.get(id);
        if (known != null) {
            return known;
        }
        if (addresses.size() == ENTRIES_MAX) {
            throw new IllegalArgumentException(
                    "cannot add another peer, because the table is full with " + ENTRIES_MAX + " peers");
        }
        addresses.add(address);
        numbers.put(id, addresses.size() - 1);
        return addresses.size() - 1;
    }

    /** Returns a peer's address. */
    public synchronized Multiaddr address(int number) {
        return addresses.get(number);
    }
}
