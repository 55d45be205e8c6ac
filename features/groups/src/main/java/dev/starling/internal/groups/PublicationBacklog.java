package dev.starling.internal.groups;

import dev.starling.core.DatagramInput;
import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.host.serving.Linger;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpMachine;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.DatagramRun;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The group messages of one peer that no other peer is known to hold. It admits no more unsent ones than the outbox and
 * the cache can hold, so that an accepted message is not lost to later ones. Thread-safe.
 */
final class PublicationBacklog implements Linger.Backlog {
    /** A quarter of the command queue, so that a burst leaves room for other commands. */
    private static final int QUEUED_MAX = 1024;

    /** A publisher stops waiting if no packet has been sent for this long. */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(5);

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
    private final WaitPoint room;
    /** Counts the inputs that have made room. Only the event loop writes it. */
    private volatile long progress;

    PublicationBacklog(
            Supplier<SrpMachine> srp,
            Supplier<DatagramRun<SrpCommand>> run,
            PendingCommands commands,
            WaitPoint room,
            boolean stored,
            int packetsMax) {
        this.commands = commands;
        this.room = room;
        this.stored = stored;
        this.srp = srp;
        this.run = run;
        this.packetsMax = packetsMax;
    }

    private static int packetsOf(SrpCommand.Publish command) {
        return SrpMachine.packetsOf(command.keys(), command.message().length());
    }

    /**
     * Blocks while a publication does not fit, for as long as the earlier ones make progress.
     *
     * @param sending whether the peer has a neighbour, without which only the command queue can shrink
     */
    void awaitRoom(SrpCommand.Publish command, BooleanSupplier sending) {
        int packets = packetsOf(command);
        while (queued.get() >= QUEUED_MAX || (!fits(packets) && sending.getAsBoolean())) {
            long before = progress;
            // The condition is repeated, because the last progress may have preceded the previous line.
            BooleanSupplier changed = () -> progress != before || (queued.get() < QUEUED_MAX && fits(packets));
            if (!room.await(changed, STALL_TIMEOUT)) {
                return;
            }
        }
    }

    private synchronized boolean fits(int packets) {
        int pending = queuedPackets + unsentPackets;
        return pending == 0 || pending + packets <= packetsMax;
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
            if (fits(packetsOf(command))) {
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

    /** Stops counting a publication that has left the command queue, or has not entered it, and returns the number of those that remain. */
    synchronized int release(SrpCommand.Publish command) {
        queuedPackets -= packetsOf(command);
        return queued.decrementAndGet();
    }

    /** Runs on the event loop after the machine has handled an input. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // Only this event loop writes the count.
    void onHandled(DatagramInput<SrpCommand> input) {
        int unsentBefore = unsentPackets;
        unconfirmed = srp.get().unconfirmedPublications();
        unsentPackets = srp.get().unsentPackets();
        boolean halfEmpty = false;
        if (input instanceof DatagramInput.Command<SrpCommand>(SrpCommand.Publish command)) {
            halfEmpty = release(command) == QUEUED_MAX / 2;
        }
        if (unsentPackets < unsentBefore || halfEmpty) {
            progress++;
            room.signal();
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
