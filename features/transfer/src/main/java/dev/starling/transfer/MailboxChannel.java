package dev.starling.transfer;

import dev.starling.core.Bytes;
import dev.starling.internal.transfer.wormhole.WormholeFailure;
import dev.starling.internal.transfer.wormhole.WormholeKeys;
import dev.starling.internal.transfer.wormhole.WormholeOutput;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The blocking view of the encrypted messages that the two sides exchange through the mailbox server. */
final class MailboxChannel {
    /** The value of the field {@code error} from a sender that has stopped. It is part of the protocol, and must not be reworded. */
    static final String GIVEN_UP = "the sender has given up";

    /** A field beside an error, which means that the receiver intends to return. */
    static final String LATER = "later";
    /** A field that confirms the transfer, in case the receiver's last message on the data connection was lost. */
    static final String DONE = "done";

    private static final int NOTICES_MAX = 16;

    /** The result of a successful key exchange. */
    record Agreed(WormholeKeys keys, Optional<RemoteStarling> partner, Map<?, ?> versions) {}

    private final MailboxSession mailbox;
    private final TransferOptions options;
    private final Consumer<Code> named;
    private Hints remoteHints = new Hints(List.of(), List.of());

    private boolean cancelled;
    private volatile boolean senderMayRestart;
    private final Set<String> noticesShown = new HashSet<>();

    /**
     * Creates the channel.
     *
     * @param named called with a newly allocated code
     */
    MailboxChannel(MailboxSession mailbox, TransferOptions options, Consumer<Code> named) {
        this.mailbox = mailbox;
        this.options = options;
        this.named = named;
    }

    /** Returns a channel for the next session, which does not repeat notices that the user has seen. */
    MailboxChannel withSession(MailboxSession next) {
        MailboxChannel talk = new MailboxChannel(next, options, named);
        talk.noticesShown.addAll(noticesShown);
        return talk;
    }

    /** Returns whether {@link #receive(Duration)} has seen that the other side cancelled. */
    boolean isCancelled() {
        return cancelled;
    }

    /** Returns the transit hints that the other side has sent so far. */
    Hints remoteHints() {
        return remoteHints;
    }

    /**
     * Blocks until the key exchange with the other side has succeeded.
     *
     * @throws PeerException if it fails
     */
    Agreed agree() {
        return agreeIfPresent().orElseThrow();
    }

    /** Returns empty if the session does not wait, and the other side is not at this server. */
    Optional<Agreed> agreeIfPresent() {
        while (true) {
            switch (next()) {
                case WormholeOutput.Named(Code code) -> named.accept(code);
                case WormholeOutput.Notice(String text) -> {
                    if (noticesShown.size() < NOTICES_MAX && noticesShown.add(text)) {
                        options.notes().accept(text);
                    }
                }
                case WormholeOutput.NobodyYet nobody -> {
                    return Optional.empty();
                }
                case WormholeOutput.Agreed(WormholeKeys keys, Map<?, ?> versions) -> {
                    return Optional.of(new Agreed(keys, RemoteStarling.of(versions), versions));
                }
                case WormholeOutput.Heard early -> unexpected(early);
                case WormholeOutput.Closed over -> unexpected(over);
                case WormholeOutput.Failed over -> unexpected(over);
                case WormholeOutput.Connect own -> unexpected(own);
                case WormholeOutput.Send own -> unexpected(own);
                case WormholeOutput.Disconnect own -> unexpected(own);
            }
        }
    }

    /** Rejects an output that the session handles itself, or that can occur only later. */
    private static void unexpected(WormholeOutput output) {
        throw new IllegalStateException("unexpected output before the key exchange: " + output);
    }

    /**
     * Asks the user to compare the verifier. If the user rejects it, this method notifies the other side and throws.
     */
    void verify(WormholeKeys keys, Consumer<String> refusal) {
        Bytes verifier = keys.verifier();
        if (!options.verified().test(verifier.hex())) {
            refusal.accept("sender rejected verification check, abandoned transfer");
            throw new PeerException(
                    PeerException.Code.RESET,
                    "the verification numbers do not match; nothing was transferred."
                            + " A third party may have used the code, so create a new one");
        }
    }

    /**
     * Blocks until the next message that is not a transit hint.
     *
     * @throws PeerException with {@code RESET} if the other side cancels, or {@code BUSY} if it may return
     */
    Map<?, ?> receive() {
        while (true) {
            if (next() instanceof WormholeOutput.Heard(Map<?, ?> message)) {
                if (message.get("error") instanceof String error) {
                    throw new PeerException(
                            message.containsKey(LATER) ? PeerException.Code.BUSY : PeerException.Code.RESET,
                            error.equals("transfer rejected")
                                    ? "the other side rejected the transfer"
                                    : "the other side says: " + error);
                }
                Optional<Hints> hints = Hints.of(message);
                if (hints.isEmpty()) {
                    return message;
                }
                remoteHints = hints.get();
            }
        }
    }

    /**
     * Waits for a message, and returns an empty one after the timeout.
     *
     * @throws PeerException with {@code CLOSED} if the other side cancels
     */
    Map<?, ?> receive(Duration within) {
        if (!(mailbox.events().next(within).orElse(null) instanceof WormholeOutput.Heard(Map<?, ?> message))) {
            return Map.of();
        }
        if (message.get("error") instanceof String error) {
            senderMayRestart = error.equals(GIVEN_UP);
            cancelled = true;
            throw new PeerException(PeerException.Code.CLOSED, error);
        }
        return message;
    }

    /**
     * Processes the messages that have arrived, without blocking.
     *
     * @throws PeerException with {@code CLOSED} if the other side has cancelled
     */
    void check() {
        for (Map<?, ?> message = receive(Duration.ZERO); !message.isEmpty(); message = receive(Duration.ZERO)) {
            remoteHints = Hints.of(message).orElse(remoteHints);
        }
    }

    /** Returns whether the sender has cancelled because it stopped, so that it may return with the same code. */
    boolean senderMayRestart() {
        return senderMayRestart;
    }

    private WormholeOutput next() {
        return switch (mailbox.events().next()) {
            case WormholeOutput.Failed(WormholeFailure why, String reason) ->
                throw new PeerException(
                        switch (why) {
                            case UNREACHABLE -> PeerException.Code.UNREACHABLE;
                            case DESERTED -> PeerException.Code.TIMEOUT;
                            case CROWDED -> PeerException.Code.BUSY;
                            case WRONG_CODE, REFUSED, NONSENSE -> PeerException.Code.PROTOCOL;
                        },
                        reason);
            case WormholeOutput.Closed closed ->
                throw new PeerException(PeerException.Code.CLOSED, "the transfer was cancelled");
            case WormholeOutput output -> output;
        };
    }
}
