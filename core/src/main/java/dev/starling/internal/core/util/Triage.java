package dev.starling.internal.core.util;

import dev.starling.core.Machine;

/**
 * A load-shedding classifier, implemented by a datagram {@link Machine} that can identify low-priority datagrams. When
 * more datagrams arrive than the machine can handle, the driver may deliver the others first and drop the low-priority
 * ones. The kernel would delay and drop all datagrams alike, including keep-alives and congestion signals.
 */
public interface Triage {
    /**
     * Returns whether this datagram, which has not been validated, has low priority. The driver calls this on its event
     * loop. It must be fast and have no side effects.
     */
    boolean canWait(byte[] datagram);
}
