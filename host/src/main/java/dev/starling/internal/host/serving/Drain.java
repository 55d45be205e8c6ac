package dev.starling.internal.host.serving;

import dev.starling.encoding.PeerId;
import dev.starling.peer.DrainReport;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** The graceful shutdown of handlers, peers and worlds: stop admitting work, wait for the rest, abort what remains, and close. */
public final class Drain {
    /** The time beyond its deadline in which a concurrent drain normally closes its peer. */
    private static final Duration CLOSE_MARGIN = Duration.ofSeconds(5);

    private Drain() {}

    /**
     * Drains peers together, as described in {@link Peer#drain}.
     *
     * @param close closes all of them
     */
    public static DrainReport peers(Collection<? extends DrainablePeer> peers, Duration timeout, Runnable close) {
        Set<PeerId> ids = peers.stream().map(peer -> peer.identity().peerId()).collect(Collectors.toUnmodifiableSet());
        List<InFlight> all =
                peers.stream().flatMap(peer -> peer.inFlight().stream()).toList();
        all.forEach(work -> work.drainWith(ids));
        return run(all, peers, timeout, close);
    }

    /**
     * Drains a {@linkplain InFlight#newPart part} of a peer, such as one handler.
     *
     * @param close closes that part
     */
    public static DrainReport part(InFlight work, Duration timeout, Runnable close) {
        return run(List.of(work), List.of(), timeout, () -> {
            close.run();
            work.closed();
        });
    }

    /** @param close closes the owners of the work, each of which then calls {@link InFlight#closed} */
    private static DrainReport run(
            List<InFlight> all, Collection<? extends DrainablePeer> peers, Duration timeout, Runnable close) {
        Objects.requireNonNull(timeout, "timeout");
        List<InFlight> own = new ArrayList<>();
        List<InFlight> ofOtherDrains = new ArrayList<>();
        all.forEach(work -> (work.startDrain(timeout) ? own : ofOtherDrains).add(work));
        // Closing writes files, and an interrupt would close their channels, so the status stays cleared until the end.
        boolean interrupted = isInterruptedIn(() -> awaitSettled(all));
        DrainReport abandoned;
        try {
            abandoned = Linger.finish(peers, interrupted ? Duration.ZERO : remaining(all, timeout));
            // The confirmation of a document's edits opens a stream, which is new work.
            interrupted = Thread.interrupted() || interrupted || isInterruptedIn(() -> awaitSettled(all));
            if (interrupted) {
                all.forEach(work -> work.startDrain(Duration.ZERO));
            }
            own.forEach(InFlight::cutOff);
            while (isInterruptedIn(() -> ofOtherDrains.forEach(work -> work.awaitClosed(CLOSE_MARGIN)))) {
                interrupted = true;
            }
            close.run();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        return all.stream()
                .map(InFlight::report)
                .reduce(DrainReport.CLEAN, DrainReport::plus)
                .plus(abandoned);
    }

    private static Duration remaining(List<InFlight> all, Duration timeout) {
        return all.stream()
                .flatMap(work -> work.remaining().stream())
                .findFirst()
                .orElse(timeout);
    }

    /** One peer's work can begin while another peer is awaited, so this repeats. */
    private static void awaitSettled(List<InFlight> all) {
        while (!all.stream().allMatch(InFlight::isSettled)) {
            all.forEach(InFlight::awaitSettled);
        }
    }

    /** Runs a wait until it ends or the thread is interrupted, and returns and clears the interrupt status. */
    private static boolean isInterruptedIn(Runnable wait) {
        try {
            wait.run();
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.INTERRUPTED) {
                throw e;
            }
        }
        return Thread.interrupted();
    }
}
