package dev.starling.internal.host.connect;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.libp2p.swarm.SwarmOutput.Unreachable.Attempt;
import dev.starling.peer.PeerException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What one round of a request has learned about the addresses that did not lead to the peer. */
final class RoundReport {
    private final Map<Multiaddr, Attempt> attempts = new LinkedHashMap<>();
    private final Set<Multiaddr> callersAddresses = new HashSet<>();
    private final Set<String> problems = new LinkedHashSet<>();
    /** The swarm's last reason, or null if it has reported no failure. */
    private @Nullable String reason;

    private boolean namesUnanswered;
    /** The step of the search that the deadline has cut short, or null. */
    private @Nullable String unfinished;

    /** Records addresses that the caller has named, unlike those from the peer store or a search. */
    void namedByCaller(List<Multiaddr> addresses) {
        addresses.forEach(address -> callersAddresses.add(ConnectRequest.location(address)));
    }

    void failed(String why, List<Attempt> more) {
        reason = why;
        // The backoff that follows a failure must not hide its cause.
        more.forEach(attempt -> attempts.merge(
                attempt.address(),
                attempt,
                (earlier, later) -> DialOutcome.of(later) == DialOutcome.SKIPPED ? earlier : later));
    }

    void addProblems(List<String> more, boolean unanswered) {
        problems.addAll(more);
        namesUnanswered |= unanswered;
    }

    void setUnfinished(String step) {
        unfinished = step;
    }

    boolean hasFailure() {
        return reason != null;
    }

    boolean hasUnansweredNames() {
        return namesUnanswered;
    }

    boolean has(CloseCode code) {
        return attempts.values().stream().anyMatch(attempt -> code.isAtAnyLayer(attempt.code()));
    }

    boolean has(DialOutcome outcome) {
        return attempts.values().stream().anyMatch(attempt -> DialOutcome.of(attempt) == outcome);
    }

    boolean wasAnswered() {
        return has(DialOutcome.REJECTED) && !has(DialOutcome.SILENT);
    }

    boolean triedNothing() {
        return !namesUnanswered
                && attempts.values().stream().allMatch(attempt -> DialOutcome.of(attempt) == DialOutcome.SKIPPED);
    }

    List<Attempt> attempts() {
        return List.copyOf(attempts.values());
    }

    PeerException exception() {
        PeerException.Code code = PeerException.Code.UNREACHABLE;
        String message = unfinished == null ? text() : text() + "; " + unfinished + " in time";
        if (isWrongPeer()) {
            return PeerException.withSubcode(code, PeerException.WRONG_PEER, message);
        }
        return DialOutcome.subcode(attempts.values())
                .or(() -> namesUnanswered ? Optional.of(Subcode.DNS_TIMEOUT) : Optional.empty())
                .or(() -> unfinished != null ? Optional.of(Subcode.NO_RESPONSE) : Optional.empty())
                .map(subcode -> subcode.exception(code, message))
                .orElseGet(() -> new PeerException(code, message));
    }

    /** An outdated address from the peer store or a search does not count while the peer may be at another one. */
    private boolean isWrongPeer() {
        List<Multiaddr> wrong = attempts.values().stream()
                .filter(attempt -> CloseCode.WRONG_PEER.isAtAnyLayer(attempt.code()))
                .map(attempt -> ConnectRequest.location(attempt.address()))
                .toList();
        return !wrong.isEmpty()
                && (wrong.size() == attempts.size() || wrong.stream().anyMatch(callersAddresses::contains));
    }

    private String text() {
        if (attempts.size() == 1 && problems.isEmpty()) {
            return text(attempts().getFirst());
        }
        List<String> parts = new ArrayList<>();
        if (!attempts.isEmpty() || problems.isEmpty()) {
            parts.add(Objects.requireNonNull(reason));
        }
        attempts.values().forEach(attempt -> parts.add(text(attempt)));
        parts.addAll(problems);
        return String.join("; ", parts);
    }

    private static String text(Attempt attempt) {
        String address = attempt.address().toString();
        String text = attempt.reason().contains(address) ? attempt.reason() : address + ": " + attempt.reason();
        // Neither TCP nor the handshakes can carry the reason for a refusal.
        return CloseCode.RESET.is(attempt.code())
                ? text + " (a peer does that at a connection limit, which its log then names)"
                : text;
    }
}
