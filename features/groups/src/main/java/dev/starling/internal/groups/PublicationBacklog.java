package dev.starling.internal.groups;

import dev.starling.core.DatagramInput;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.host.serving.Linger;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpMachine;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.DatagramRun;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * The group messages of one peer that no other peer is known to hold. It admits no more unsent ones than the outbox and
 * the cache can hold, so that an accepted message is not lost to later ones. Thread-safe.
 */
final class PublicationBacklog implements Linger.Backlog {
    private final Supplier<SrpMachine> srp;
    private final Supplier<DatagramRun<SrpCommand>> run;
    /** The publications in the command queue. */
    private final AtomicInteger queued = new AtomicInteger();
    /** A copy of the machine's count, so that a close with nothing pending does not wait for the event loop. */
    private volatile int unconfirmed;

    private final int packetsMax;
    /** The packets of the publications in the command queue. Guarded by this object's monitor. */
    private int queuedPackets;
    /** A copy of the machine's count. */
    private volatile int unsentPackets;

    /** Whether the peer has a store. */
    private final boolean stored;

    private final PendingCommands commands;

    PublicationBacklog(
            Supplier<SrpMachine> srp,
            Supplier<DatagramRun<SrpCommand>> run,
            PendingCommands commands,
            boolean stored,
            int packetsMax) {
        this.commands = commands;
        this.stored = stored;
        this.srp = srp;
        this.run = run;
        this.packetsMax = packetsMax;
    }

    private static int packetsOf(SrpCommand.Publish command) {
        return SrpMachine.packetsOf(command.keys(), command.message().length());
    }

    /**
     * Counts a publication that is about to be queued.
     *
     * @throws PeerException with {@code BUSY} if it does not fit
     */
    void admit(SrpCommand.Publish command) {
        int pending;
        synchronized (this) {
            pending = queuedPackets + unsentPackets;
            if (pending == 0 || pending + packetsOf(command) <= packetsMax) {
                queuedPackets += packetsOf(command);
                queued.incrementAndGet();
                return;
            }
        }
        throw new PeerException(
                PeerException.Code.BUSY,
                pending + " packets of earlier group messages wait to be sent, and the limit is " + packetsMax
                        + "; publish again later");
    }

    /** Stops counting a publication that has left the command queue, or has not entered it. */
    synchronized void release(SrpCommand.Publish command) {
        queuedPackets -= packetsOf(command);
        queued.decrementAndGet();
    }

    /** Runs on the event loop after the machine has handled an input. */
    void onHandled(DatagramInput<SrpCommand> input) {
        unconfirmed = srp.get().unconfirmedPublications();
        unsentPackets = srp.get().unsentPackets();
        if (input instanceof DatagramInput.Command<SrpCommand>(SrpCommand.Publish command)) {
            release(command);
        }
    }

    boolean hasUnsent() {
        return unsentPackets > 0;
    }

    @Override
    public long unstoredSize() {
        return size() + commands.unnoticedLosses();
    }

    @Override
    public long size() {
        return (long) queued.get() + unconfirmed;
    }

    /**
     * A message that was sent may have arrived although its receivers have left before they could confirm it, so it is only logged. An
     * application that has asked for the holders of a message knows that it has none.
     */
    @Override
    public Optional<PeerException> loss() {
        long unsent = (long) queued.get() + unsentPackets;
        long pending =
                stored && !commands.lastWriteFailed() ? 0 : Math.min(unsent, size() - commands.knownWithoutHolders());
        long lost = Math.max(0, pending) + commands.unnoticedLosses();
        return lost == 0
                ? Optional.empty()
                : Optional.of(Subcode.INCOMPLETE.exception(
                        PeerException.Code.UNREACHABLE,
                        "closed with " + lost + (lost == 1 ? " group message" : " group messages")
                                + " that neither a store nor another peer holds; check that a peer is reachable"));
    }

    /** Signing and encrypting a burst takes seconds in a new JVM, during which no message is confirmed. */
    @Override
    public long remainingSteps() {
        return 2L * queued.get() + unconfirmed;
    }

    @Override
    public boolean flush() {
        run.get().onLoop(() -> {
            srp.get().nextToConfirm().forEach(token -> run.get().command(new SrpCommand.Confirm(token)));
            unconfirmed = srp.get().unconfirmedPublications();
        });
        return true;
    }
}
