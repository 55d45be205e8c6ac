package dev.starling.spaces;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.protocol.TextStreams;
import dev.starling.internal.transfer.wormhole.MailboxUrl;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.transfer.Code;
import dev.starling.transfer.TransferOptions;
import dev.starling.transfer.Transfers;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Passes a link by a short code, through the mailbox server of the peer's own seeds and never through a public one. */
final class Codes {
    private static final String PURPOSE = "starling-space";

    /** The caller's own timeout ends the wait. */
    private static final Duration MAILBOX_WAIT = Duration.ofDays(365);

    private Codes() {}

    /** Starts to wait for one guest. Cancelling the result ends the wait. */
    static Pending<String> offer(Peer peer, String link, Pending<String> code) {
        Pending<String> exchange = start(peer, link, named -> code.complete(named.text()), options -> {});
        var unused = exchange.toCompletionStage().whenComplete((done, failure) -> {
            if (failure != null) {
                code.fail(
                        failure instanceof PeerException known
                                ? known
                                : new PeerException(PeerException.Code.UNREACHABLE, "no code was made", failure));
            }
        });
        return exchange;
    }

    /** Blocks until the inviter has sent its link. */
    static String redeem(Peer peer, Code code, Duration timeout) {
        Pending<String> link =
                start(peer, "", named -> {}, options -> options.code(code).partnerTimeout(MAILBOX_WAIT));
        try {
            return link.await(timeout)
                    .orElseThrow(() -> new PeerException(
                            PeerException.Code.TIMEOUT,
                            "nobody has responded to the code; check it, and that the inviting device is online and"
                                    + " uses the same seed, or ask for a link"));
        } finally {
            link.cancel();
        }
    }

    private static Pending<String> start(Peer peer, String text, Consumer<Code> named, Consumer<TransferOptions> more) {
        List<Multiaddr> seeds = ProtocolHost.of(peer).bootstrap();
        if (seeds.isEmpty()) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    "a code needs a seed with a mailbox server; give the peer one (PeerOptions.bootstrap), or use a link");
        }
        return peer.supplyAsync(
                () -> Transfers.on(peer).exchange(PURPOSE, swap -> swap.apply(text), named, options -> {
                    options.server(TextStreams.url(
                                    peer.connect(seeds.getFirst()).remote(), MailboxUrl.STREAM_PROTOCOL))
                            .fallbackSeeds(seeds.subList(1, seeds.size()));
                    more.accept(options);
                }),
                unused -> {});
    }
}
