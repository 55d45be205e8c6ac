package dev.starling.peer.srp;

import dev.starling.core.DatagramInput;
import dev.starling.peer.link.DatagramRun;
import dev.starling.peer.serving.Linger;
import dev.starling.srp.SrpCommand;
import dev.starling.srp.SrpMachine;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The group messages of one peer that no other peer is known to hold. Thread-safe. */
final class PublicationBacklog implements Linger.Backlog {
    private final Supplier<SrpMachine> srp;
    private final Supplier<DatagramRun<SrpCommand>> run;
    /** The publications in the command queue. */
    private final AtomicInteger queued = new AtomicInteger();
    /** A copy of the machine's count, so that a close with nothing pending does not wait for the event loop. */
    private volatile int unconfirmed;

    PublicationBacklog(Supplier<SrpMachine> srp, Supplier<DatagramRun<SrpCommand>> run) {
        this.srp = srp;
        this.run = run;
    }

    void onQueued(SrpCommand command) {
        if (command instanceof SrpCommand.Publish) {
            queued.incrementAndGet();
        }
    }

    /** Runs on the event loop after the machine has handled an input. */
    void onHandled(DatagramInput<SrpCommand> input) {
        unconfirmed = srp.get().unconfirmedPublications();
        if (input instanceof DatagramInput.Command<SrpCommand>(SrpCommand command)
                && command instanceof SrpCommand.Publish) {
            queued.decrementAndGet();
        }
    }

    @Override
    public long size() {
        return (long) queued.get() + unconfirmed;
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
