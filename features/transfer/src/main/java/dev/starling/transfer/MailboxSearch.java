package dev.starling.transfer;

import static dev.starling.transfer.TransferServers.TURN;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.protocol.TextStreams;
import dev.starling.internal.transfer.wormhole.MailboxUrl;
import dev.starling.internal.transfer.wormhole.WormholePlan;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Meets the other side at the configured mailbox server or at one of the fallback seeds. The side without a code uses the first server
 * that responds. The other side asks each server, and waits at the first that has responded if none knows the code. A
 * failed key exchange does not end the search, because an unrelated client may have the code's number at that server.
 */
final class MailboxSearch {
    /** A session in which the key exchange has succeeded. The caller must close it. */
    record Meeting(MailboxSession mailbox, MailboxChannel channel, MailboxChannel.Agreed agreed) {}

    private final Peer peer;
    private final TransferOptions options;
    private final WormholePlan plan;
    private final Consumer<Code> named;
    private final List<String> seedFailures = new ArrayList<>();
    private @Nullable URI responsive;
    private @Nullable PeerException firstRefusal;
    private boolean codeShown;

    /** @param options the caller's own copy, whose server and timeout this search changes */
    MailboxSearch(Peer peer, TransferOptions options, WormholePlan plan, Consumer<Code> named) {
        this.peer = peer;
        this.options = options;
        this.plan = plan;
        this.named = named;
    }

    Meeting run() {
        if (!options.hasServer()) {
            options.complete();
        }
        URI configured = options.server();
        Optional<Duration> timeout = options.serverTimeout();
        if (!options.seeds().isEmpty()) {
            options.connectTimeout(TURN);
            Optional<Meeting> meeting = probe(configured);
            for (Multiaddr seed : options.seeds()) {
                meeting = meeting.or(() -> serverOf(seed).flatMap(this::probe));
            }
            if (meeting.isPresent()) {
                return meeting.get();
            }
            if (firstRefusal != null) {
                throw firstRefusal;
            }
            timeout.ifPresent(options::connectTimeout);
        }
        try {
            return meet(responsive == null ? configured : responsive, /* waits= */ true)
                    .orElseThrow();
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.UNREACHABLE || seedFailures.isEmpty()) {
                throw e;
            }
            throw new PeerException(e.code(), e.getMessage() + "; " + String.join("; ", seedFailures), e);
        }
    }

    private Optional<URI> serverOf(Multiaddr seed) {
        try {
            Connection connection = peer.connect(seed, TURN);
            if (connection
                    .identified()
                    .await(TURN)
                    .filter(remote -> remote.message().protocols().contains(MailboxUrl.STREAM_PROTOCOL))
                    .isPresent()) {
                return Optional.of(TextStreams.url(connection.remote(), MailboxUrl.STREAM_PROTOCOL));
            }
            seedFailures.add("the seed " + seed + " serves no mailboxes on that port");
        } catch (PeerException e) {
            if (e.code() == PeerException.Code.INTERRUPTED || e.code() == PeerException.Code.CLOSED) {
                throw e;
            }
            seedFailures.add("the seed " + seed + " cannot be reached (" + e.getMessage() + ")");
        }
        return Optional.empty();
    }

    private Optional<Meeting> probe(URI server) {
        try {
            Optional<Meeting> meeting = meet(server, /* waits= */ false);
            responsive = responsive == null ? server : responsive;
            return meeting;
        } catch (PeerException e) {
            // A code is valid only at the server that has assigned its number.
            // After a timeout, the next address may be that of the same server, whose mailbox is then crowded.
            if (codeShown
                    || e.code() == PeerException.Code.TIMEOUT
                    || e.code() == PeerException.Code.INTERRUPTED
                    || e.code() == PeerException.Code.CLOSED) {
                throw e;
            }
            if (e.code() != PeerException.Code.UNREACHABLE && firstRefusal == null) {
                firstRefusal = e;
            }
            return Optional.empty();
        }
    }

    private Optional<Meeting> meet(URI server, boolean waits) {
        MailboxSession mailbox = new MailboxSession(ProtocolHost.of(peer), options.server(server), plan, waits);
        Optional<Meeting> meeting = Optional.empty();
        try {
            MailboxChannel channel = new MailboxChannel(mailbox, options, code -> {
                codeShown = true;
                named.accept(code);
            });
            meeting = channel.agreeIfPresent().map(agreed -> new Meeting(mailbox, channel, agreed));
            return meeting;
        } finally {
            if (meeting.isEmpty()) {
                mailbox.close();
            }
        }
    }
}
