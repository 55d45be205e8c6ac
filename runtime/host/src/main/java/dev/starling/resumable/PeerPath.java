package dev.starling.resumable;

import static dev.starling.util.Nanos.MS;
import static dev.starling.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.resumable.KnownRoutes.Relay;
import dev.starling.resumable.StreamDriver.Attachment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the resumable streams with one remote peer on the best working connection. Both sides send heartbeats and restore their
 * connections to relays. Only a stream's opener moves it. The other side dials only once the opener may have backed off.
 * Runs on the host's event loop.
 */
final class PeerPath {
    private static final String TAG = "resumable";
    private static final long SLACK_MAX_NS = 15 * SECOND;
    private static final long GAP_NS = 1500 * MS;
    private static final int BULK_BYTES = 8 << 10;
    private static final long SLACK_LIFETIME_NS = 30 * SECOND;

    /** The interval of ordinary connection requests, which find a peer that has moved to another relay or address. */
    private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(15);

    private static final long CANDIDATE_WAIT_NS = 250 * MS;
    private static final long FIRST_SEARCH_NS = 5 * SECOND;

    /** A stream is in use if it has had data this shortly before an outage was noticed, or since then. */
    private static final long IN_USE_NS = 10 * SECOND;

    /** The time before a stream's expiry in which it hurries, so that it does not expire during a backoff. */
    private static final long LAST_CHANCE_NS = 5 * SECOND;

    private final PathKeeper keeper;
    private final PeerId peer;
    private final Redialer direct;
    private final Redialer relayed;
    private final BulkPath bulk;
    private final RedialSchedule searches = new RedialSchedule();
    private long searchNs;
    /** The time of the last round in which no stream was waiting. */
    private long workingNs;
    /** The time of the last reason to hurry: an outage has begun, a stream is in use, or a dial has become more likely to succeed. */
    private long hurriedNs;

    private long usedNs = Long.MIN_VALUE / 2;
    private int connectedRelays;
    private long attachedNs;
    private long slackNs;
    private long slackEndNs;
    private long suspendedUntilNs = Long.MIN_VALUE;

    // The findings of the current round.
    private boolean late;
    private boolean waiting;
    private boolean needsConnection;

    PeerPath(PathKeeper keeper, PeerId peer, long nowNs) {
        this.keeper = keeper;
        this.peer = peer;
        direct = new Redialer(keeper, peer);
        relayed = new Redialer(keeper, peer);
        bulk = new BulkPath(keeper.carrierHost, nowNs);
        searchNs = nowNs + FIRST_SEARCH_NS;
        workingNs = nowNs;
        hurriedNs = nowNs;
        keeper.host.protect(peer, TAG, true);
    }

    /** Tests all connections for a moment, without waiting for a heartbeat to be overdue. */
    void onSuspension(long nowNs) {
        suspendedUntilNs = nowNs + SECOND;
    }

    void check(List<ResumingStream> streams, long nowNs) {
        late = false;
        waiting = false;
        needsConnection = false;
        slackNs = nowNs < slackEndNs ? slackNs : 0;
        bulk.measure(streams, nowNs);
        streams.forEach(stream -> check(stream, nowNs));

        boolean suspended = nowNs < suspendedUntilNs;
        workingNs = waiting ? workingNs : nowNs;
        boolean hurries = !waiting
                || suspended
                || workingNs - usedNs < IN_USE_NS
                || streams.stream().anyMatch(stream -> expiresSoon(stream, nowNs));
        hurriedNs = hurries ? nowNs : Math.max(hurriedNs, keeper.networkChangedNs());
        List<Relay> connected = new ArrayList<>();
        if (late || waiting || suspended) {
            for (HostConnection connection : keeper.usable(peer)) {
                ConnectionWatch watch = keeper.watch(connection);
                if (suspended || !watch.carriesStreams(nowNs)) {
                    watch.test(nowNs);
                }
            }
            for (Relay relay : keeper.routes.relays(peer)) {
                if (keeper.testRelay(relay, hurriedNs)) {
                    connected.add(relay);
                }
            }
        }
        // A relay that responds again shows that the network has returned.
        hurriedNs = connected.size() > connectedRelays ? nowNs : hurriedNs;
        connectedRelays = connected.size();
        if (needsConnection) {
            reconnect(connected, nowNs);
            return;
        }
        direct.stop();
        searchNs = nowNs + FIRST_SEARCH_NS;
        if (nowNs - workingNs > RedialSchedule.HURRY_NS && keeper.usable(peer).isEmpty()) {
            // This announces the accepting side to an opener that has backed off.
            relayed.dial(circuits(connected), /* sparing= */ true, hurriedNs, nowNs);
        } else {
            relayed.stop();
        }
    }

    private static boolean expiresSoon(ResumingStream stream, long nowNs) {
        long sinceNs = stream.driver.waitingSinceNs();
        return sinceNs != Env.NEVER && nowNs - sinceNs > stream.driver.timeoutNs() - LAST_CHANCE_NS;
    }

    private List<Multiaddr> circuits(List<Relay> relays) {
        return relays.stream().map(relay -> relay.circuitTo(peer)).toList();
    }

    private void check(ResumingStream stream, long nowNs) {
        Attachment attachment = stream.driver.attachment();
        usedNs = attachment.newBytes() > 0 || stream.undeliveredBytes() > 0 ? nowNs : usedNs;
        HostConnection current = attachment.current();
        boolean silent = false;
        boolean heartbeat = false;
        // Heartbeats would use up the allowance of a limited circuit.
        if (current != null && current.relayLimit().isEmpty()) {
            ConnectionWatch watch = keeper.watch(current);
            if (attachment.newBytes() >= BULK_BYTES) {
                allowFor(watch.onBulkData(nowNs), nowNs);
            } else if (attachment.newBytes() > 0) {
                watch.onSparseData(nowNs);
            }
            heartbeat = watch.expectHeartbeats(nowNs, slackNs);
            silent = watch.isSilent();
            late |= watch.isLate(nowNs, slackNs);
        }
        stream.driver.tick(silent, heartbeat);
        waiting |= current == null || silent;
        if (stream.key.opener()) {
            choose(stream, attachment, current != null && !silent && current.isOpen() ? current : null, nowNs);
        }
    }

    /**
     * On a slow uplink, bulk data arrives with long gaps, because a relay forwards only whole records and a retransmission waits in a
     * full queue. Moving the streams after each gap would stop all progress.
     */
    private void allowFor(long gapNs, long nowNs) {
        if (gapNs > GAP_NS) {
            slackNs = Math.clamp(3 * gapNs, slackNs, SLACK_MAX_NS);
            slackEndNs = nowNs + SLACK_LIFETIME_NS;
        }
    }

    /** Moves a stream if there is a better connection than its working one. */
    private void choose(ResumingStream stream, Attachment attachment, @Nullable HostConnection working, long nowNs) {
        HostConnection candidate = attachment.candidate();
        if (candidate != null && keeper.watch(candidate).isUsable()) {
            keeper.watch(candidate).expectResponse(nowNs);
            // An older connection has probably failed too, so the dial does not wait for that verdict.
            needsConnection |= working == null && nowNs - attachedNs >= CANDIDATE_WAIT_NS;
            return;
        }
        // A RESUME frame that overtook the OPEN frame would end the stream.
        if (working != null && !attachment.accepted()) {
            return;
        }
        if (working != null && !working.relayed() && !bulk.wantsTcp(working, nowNs)) {
            return;
        }
        HostConnection best = best(connection -> working == null || !stream.driver.wasRefusedOn(connection));
        if (best == null) {
            needsConnection |= working == null;
        } else if (working == null || rank(best) < rank(working)) {
            attachedNs = nowNs;
            keeper.resume.accept(stream, best);
            keeper.watch(best).expectResponse(nowNs);
        }
    }

    /** Returns the newest connection of the best rank. A stream never moves to a limited circuit, which would get around the limit. */
    private @Nullable HostConnection best(Predicate<HostConnection> eligible) {
        HostConnection best = null;
        for (HostConnection connection : keeper.usable(peer)) {
            if (connection.relayLimit().isEmpty()
                    && eligible.test(connection)
                    && (best == null || rank(connection) <= rank(best))) {
                best = connection;
            }
        }
        return best;
    }

    private int rank(HostConnection connection) {
        return connection.relayed() ? 2 : bulk.isLimitedBy(connection) ? 1 : 0;
    }

    private void reconnect(List<Relay> relays, long nowNs) {
        direct.dial(keeper.routes.direct(peer), /* sparing= */ false, hurriedNs, nowNs);
        // A limited circuit serves only for hole punching, for which one is enough.
        if (keeper.usable(peer).stream()
                .allMatch(connection -> connection.relayLimit().isEmpty())) {
            relayed.dial(circuits(relays), relays.stream().anyMatch(Relay::limited), hurriedNs, nowNs);
        } else {
            relayed.stop();
        }
        if (nowNs >= searchNs
                && searches.begins(
                        SEARCH_INTERVAL.toNanos(),
                        hurriedNs,
                        nowNs,
                        keeper.host.eventLoop().random())) {
            keeper.host.connect(peer, List.of(), SEARCH_INTERVAL, new ProtocolHost.Answer() {
                @Override
                public void connected(HostConnection connection) {
                    // The next round finds the connection.
                }

                @Override
                public void failed(PeerException cause) {
                    keeper.host.incrementCounter("resume-search-failed");
                }
            });
        }
    }

    void close() {
        direct.stop();
        relayed.stop();
        keeper.host.protect(peer, TAG, false);
    }
}
