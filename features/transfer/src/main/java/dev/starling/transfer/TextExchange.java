package dev.starling.transfer;

import dev.starling.internal.transfer.wormhole.WormholeOutput;
import dev.starling.internal.transfer.wormhole.WormholePlan;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Exchanges short texts through the mailbox, after a key exchange by a code. */
final class TextExchange {
    private static final String TEXT = "starling-exchange";
    private static final String CONFIRMED = "starling-exchanged";
    private static final int CHARS_MAX = 16_384;
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);

    /** The side that has shown the code is usually waiting already. */
    private static final Duration INVITER_TIMEOUT = Duration.ofMinutes(5);

    private TextExchange() {}

    static String run(Peer peer, String text, Consumer<Code> named, TransferOptions options) {
        requireShort(text);
        return run(peer, TEXT, swap -> swap.apply(text), named, options);
    }

    private static void requireShort(String text) {
        if (text.length() > CHARS_MAX) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "an exchanged text has at most " + CHARS_MAX + " characters, not " + text.length()
                            + "; transfer a longer text in one direction at a time, with send");
        }
    }

    static <T> T run(
            Peer peer,
            String purpose,
            Function<UnaryOperator<String>, T> dialogue,
            Consumer<Code> named,
            TransferOptions options) {
        if (options.code().isPresent() && options.partnerTimeout().isEmpty()) {
            options.partnerTimeout(INVITER_TIMEOUT);
        }
        WormholePlan plan = new WormholePlan(
                options.code(),
                options.words(),
                /* expects= */ options.code().isPresent(),
                /* again= */ false,
                /* shared= */ false,
                /* lasting= */ false,
                Map.of(purpose, true));
        MailboxSearch.Meeting meeting = new MailboxSearch(peer, options, plan, named).run();
        try (MailboxSession mailbox = meeting.mailbox()) {
            MailboxChannel.Agreed agreed = meeting.agreed();
            // The code of a file transfer must not lead to the text.
            if (!agreed.versions().containsKey(purpose)) {
                mailbox.send(Map.of(
                        "error", "this code was used with 'starling pair' or 'starling fleet'; create a new one"));
                throw new PeerException(
                        PeerException.Code.PROTOCOL,
                        "the other side uses this code for a file transfer or another purpose; both sides must run the same command");
            }
            meeting.channel().verify(agreed.keys(), reason -> mailbox.send(Map.of("error", reason)));
            T received = converse(mailbox, dialogue);
            mailbox.send(Map.of(CONFIRMED, "yes"));
            field(mailbox, CONFIRMED);
            return received;
        }
    }

    private static <T> T converse(MailboxSession mailbox, Function<UnaryOperator<String>, T> dialogue) {
        try {
            return dialogue.apply(text -> {
                requireShort(text);
                mailbox.send(Map.of(TEXT, text));
                return field(mailbox, TEXT);
            });
        } catch (PeerException e) {
            mailbox.send(Map.of("error", String.valueOf(e.getMessage())));
            throw e;
        }
    }

    private static String field(MailboxSession mailbox, String name) {
        while (true) {
            WormholeOutput event = mailbox.events()
                    .next(RESPONSE_TIMEOUT)
                    .orElseThrow(() -> new PeerException(
                            PeerException.Code.TIMEOUT,
                            "the other side stopped responding; try again with a new code"));
            if (event instanceof WormholeOutput.Heard(Map<?, ?> message)) {
                if (message.get(name) instanceof String value && value.length() <= CHARS_MAX) {
                    return value;
                }
                throw new PeerException(
                        PeerException.Code.RESET,
                        message.get("error") instanceof String error
                                ? "the other side says: " + error
                                : "the other side sent an unexpected message; try again with a new code");
            }
            if (event instanceof WormholeOutput.Failed failed) {
                throw new PeerException(PeerException.Code.UNREACHABLE, failed.reason());
            }
        }
    }
}
