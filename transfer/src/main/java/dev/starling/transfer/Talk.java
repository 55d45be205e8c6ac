package dev.starling.transfer;

import dev.starling.core.Bytes;
import dev.starling.peer.PeerException;
import dev.starling.wormhole.Code;
import dev.starling.wormhole.WormholeFailure;
import dev.starling.wormhole.WormholeKeys;
import dev.starling.wormhole.WormholeOutput;
import dev.starling.wormhole.transit.Hints;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** What the two sides say to each other by way of the mailbox server, for the thread that waits for it. */
final class Talk {
    /** Beside an error: the receiver means to come again. */
    static final String LATER = "later";
    /** The receiver has everything; his last word on the connection may have been lost. */
    static final String DONE = "done";

    /** The other side knows the code. */
    record Agreed(WormholeKeys keys, Optional<Partner> partner) {}

    private final Meeting meeting;
    private final TransferOptions options;
    private final Consumer<Code> named;
    private Hints theirs = new Hints(List.of(), List.of());

    private boolean givenUp;
    private boolean waitingTold;

    /** @param named told of a new code */
    Talk(Meeting meeting, TransferOptions options, Consumer<Code> named) {
        this.meeting = meeting;
        this.options = options;
        this.named = named;
    }

    /** The same person's next one, who is not told everything once more. */
    Talk at(Meeting next) {
        Talk talk = new Talk(next, options, named);
        talk.waitingTold = waitingTold;
        return talk;
    }

    /** Whether {@link #hear(Duration)} has learnt that. */
    boolean hasGivenUp() {
        return givenUp;
    }

    /** Where the other side says that it is reached; as far as it has. */
    Hints theirs() {
        return theirs;
    }

    /**
     * Waits for the other side.
     *
     * @throws PeerException where there will be none, or the person sees that it is somebody else
     */
    Agreed agree() {
        while (true) {
            switch (next()) {
                case WormholeOutput.Named(Code code) -> named.accept(code);
                case WormholeOutput.Notice(String text) -> options.notes().accept(text);
                case WormholeOutput.NobodyYet nobody -> {
                    if (!waitingTold) {
                        options.notes()
                                .accept(
                                        "nobody offers anything by this code now: not yet, not any more, or its number is mistyped; waiting");
                    }
                    waitingTold = true;
                }
                case WormholeOutput.Agreed(WormholeKeys keys, Map<?, ?> versions) -> {
                    return new Agreed(keys, Partner.of(versions));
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

    /** What is performed before, or comes later. */
    private static void unexpected(WormholeOutput output) {
        throw new IllegalStateException("not before the other side is there: " + output);
    }

    /** Whether the person sees the same as the one on the other side; otherwise the other side is told. */
    void verify(WormholeKeys keys, Consumer<String> refusal) {
        Bytes verifier = keys.verifier();
        if (!options.verified().test(verifier.hex())) {
            refusal.accept("sender rejected verification check, abandoned transfer");
            throw new PeerException(
                    PeerException.Code.RESET, "the other side is not who it should be; nothing was given");
        }
    }

    /**
     * Waits for the next message of the other side that is about more than where it is.
     *
     * @throws PeerException with RESET where it gives up, with BUSY where it may come again
     */
    Map<?, ?> hear() {
        while (true) {
            if (next() instanceof WormholeOutput.Heard(Map<?, ?> message)) {
                if (message.get("error") instanceof String error) {
                    throw new PeerException(
                            message.containsKey(LATER) ? PeerException.Code.BUSY : PeerException.Code.RESET,
                            error.equals("transfer rejected")
                                    ? "the other side does not want it"
                                    : "the other side says: " + error);
                }
                Optional<Hints> hints = Hints.of(message);
                if (hints.isEmpty()) {
                    return message;
                }
                theirs = hints.get();
            }
        }
    }

    /**
     * Waits so long for a message; an empty one where none comes.
     *
     * @throws PeerException with CLOSED where the other side gives up meanwhile
     */
    Map<?, ?> hear(Duration within) {
        if (!(meeting.told().next(within).orElse(null) instanceof WormholeOutput.Heard(Map<?, ?> message))) {
            return Map.of();
        }
        if (message.get("error") instanceof String error) {
            givenUp = true;
            throw new PeerException(PeerException.Code.CLOSED, error);
        }
        return message;
    }

    /**
     * Takes in what has come, without waiting.
     *
     * @throws PeerException with CLOSED where the other side has given up
     */
    void check() {
        for (Map<?, ?> message = hear(Duration.ZERO); !message.isEmpty(); message = hear(Duration.ZERO)) {
            theirs = Hints.of(message).orElse(theirs);
        }
    }

    private WormholeOutput next() {
        return switch (meeting.told().next()) {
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
                throw new PeerException(PeerException.Code.CLOSED, "the transfer was given up");
            case WormholeOutput told -> told;
        };
    }
}
