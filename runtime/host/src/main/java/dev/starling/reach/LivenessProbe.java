package dev.starling.reach;

import static dev.starling.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.holepunch.PathSignallingStream;
import dev.starling.peer.PeerException;
import dev.starling.peer.libp2p.stream.Supersedable;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.peer.protocol.Traffic;
import dev.starling.retry.Backoff;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A liveness probe, which determines whether the network path of one connection still works.
 *
 * <pre>
 *   PROBING --response, or any other inbound data--> done
 *     | probe timeout: the connection is marked silent, and a second one is dialed
 *   SILENT --response, or inbound data before a second connection responds--> done
 *     | on a second connection, the peer confirms that all its event loops have run
 *   CONFIRMED: the local event loop has run too, and nothing has arrived:
 *              new streams use the second connection, and open streams fail
 * </pre>
 *
 * <p>Without a second connection, the probe closes nothing and leaves that to the transport's timeouts. Runs on the
 * host's event loop unless a method states otherwise.
 */
final class LivenessProbe {
    /**
     * The minimum silence that proves a failure. A lost packet is retransmitted after 200 ms and again after another
     * 400 ms.
     */
    private static final long PROOF_NS = 850 * MS;
    /** The extra time for each byte that may still be in flight, assuming 64 kB/s. */
    private static final long BYTE_NS = 1_000_000_000L / 64_000;

    /** A slower response may have been delayed by a busy event loop. */
    private static final long SLOW_NS = 250 * MS;

    private static final int SECONDARY_PROBES_MAX = 4;
    private static final Backoff BACKOFF = Backoff.exponential(500 * MS, 30_000 * MS);
    private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(3);

    private final PathMonitor monitor;
    private final ProtocolHost host;
    private final HostConnection connection;
    private final LinkLoop home;
    private final LinkLoop.Timer timer;
    private long sentNs;
    private long searchNs;
    private int searches;
    private boolean silent;
    private boolean over;
    /** The connections that this probe has dialed. */
    private final List<HostConnection> spare = new ArrayList<>(1);

    private int secondaryProbes;
    private boolean found;
    /** The time from which silence proves a failure. It is {@link Env#NEVER} until the probe has been sent. */
    private long proofNs = Env.NEVER;
    /** The time of the first slow response on a second connection. */
    private long slowNs = Env.NEVER;
    /** The connection's receive count when the probe was sent. Accessed on the connection's event loop. */
    private long receiveCount;

    LivenessProbe(PathMonitor monitor, ProtocolHost host, HostConnection connection) {
        this.monitor = monitor;
        this.host = host;
        this.connection = connection;
        home = host.eventLoop();
        timer = home.timer(this::onTimer);
    }

    /** The type of a probe message. The response echoes it. */
    enum ProbeType {
        /** Tests whether the connection works. The peer responds immediately. */
        THERE,
        /**
         * Tests whether the peer is only busy. It responds after each of its event loops has run and sent its pending
         * data.
         */
        AWAKE;

        ByteBuffer framed() {
            return PathSignallingStream.framed(Bytes.of((byte) (ordinal() + 1)));
        }

        static boolean isAwake(ByteBuffer message) {
            return message.hasRemaining() && message.get(message.position()) == AWAKE.ordinal() + 1;
        }
    }

    long number() {
        return connection.number();
    }

    PeerId remote() {
        return connection.remote();
    }

    boolean isSilent() {
        return silent;
    }

    void begin() {
        sentNs = home.nowNs();
        rescheduleTimeout();
        connection.loop().execute(() -> {
            receiveCount = connection.activityMonitor().receiveCount();
            // Measure from the actual send, because this event loop may also be late.
            Traffic traffic = connection.activityMonitor();
            long provenNs = PROOF_NS
                    + Math.max(connection.loop().nowNs() + BYTE_NS * traffic.unansweredBytes(), traffic.backlogEndNs());
            home.execute(() -> proofNs = provenNs);
            sendProbe(connection, new ProbeStream(ProbeType.THERE, this::answered, this::end));
        });
    }

    /** Recomputes the probe timeout, because there is another reason to suspect the path. */
    void rescheduleTimeout() {
        if (!silent && !over) {
            timer.at(sentNs + connection.activityMonitor().probeTimeoutNs(monitor.rtts.medianNs(home.nowNs())));
        }
    }

    /**
     * Sends a keep-alive without starting a probe. A probe follows if nothing comes back. Runs on the connection's
     * event loop.
     */
    static void sendKeepAlive(HostConnection on) {
        OpenedStream stream = on.open(List.of(PathMonitor.PROTOCOL), StreamUse.of(new PathSignallingStream()));
        stream.write(ProbeType.THERE.framed());
        stream.finish();
    }

    private static void sendProbe(HostConnection on, ProbeStream probe) {
        on.open(List.of(PathMonitor.PROTOCOL), new StreamUse<>(new PathSignallingStream(), probe));
    }

    /** One probe message. It runs on its connection's event loop and reports to the host's event loop. */
    private final class ProbeStream implements StreamUse.Result<Boolean> {
        private final ProbeType type;
        private final Runnable answered;
        private final Runnable ended;

        ProbeStream(ProbeType type, Runnable answered, Runnable ended) {
            this.type = type;
            this.answered = answered;
            this.ended = ended;
        }

        @Override
        public void opened(OpenedStream open) {
            open.write(type.framed());
            open.finish();
        }

        @Override
        public void received(ByteBuffer answer) {
            home.execute(answered);
        }

        @Override
        public void ended(String code, String reason) {
            home.execute(ended);
        }
    }

    private void answered() {
        connection.activityMonitor().recordRoundTrip(home.nowNs() - sentNs);
        monitor.rtts.record(home.nowNs() - sentNs, home.nowNs());
        end();
    }

    /** Ends the probe because it was answered or is no longer needed. */
    void end() {
        if (!over) {
            over = true;
            timer.at(Env.NEVER);
            connection.activityMonitor().silent(false);
            monitor.probeEnded(connection);
            spare.forEach(this::closeIfRedundant);
        }
    }

    /** A second connection is redundant only if the probed one has survived. An application may have received it already. */
    private void closeIfRedundant(HostConnection second) {
        if (connection.isOpen()) {
            Supersedable.close(second);
        }
    }

    void redialNow() {
        if (silent && !over) {
            searchNs = home.nowNs();
            timer.at(searchNs);
        }
    }

    private void onTimer() {
        if (over) {
            return;
        }
        long nowNs = home.nowNs();
        if (!silent) {
            silent = true;
            searchNs = nowNs;
            connection.activityMonitor().silent(true);
            host.incrementCounter("way-silent");
            monitor.onProbeTimeout(this);
        }
        if (found) {
            return;
        }
        if (nowNs >= searchNs) {
            if (dialSecondary()) {
                searchNs = nowNs + BACKOFF.delayNs(++searches);
            } else {
                searchNs = nowNs + BACKOFF.delayNs(1);
            }
        }
        timer.at(searchNs);
    }

    /** Dials a second connection to the peer. Returns false if the dial limit requires waiting. */
    private boolean dialSecondary() {
        List<Multiaddr> to = monitor.redialAddresses(connection);
        // A peer without a usable address has to reconnect on its own.
        if (to.isEmpty()) {
            return true;
        }
        if (!monitor.tryBeginRedial(connection)) {
            return false;
        }
        connect(to);
        return true;
    }

    private void connect(List<Multiaddr> to) {
        host.connectDirectly(
                remote(),
                to,
                /* meeting= */ false,
                DIAL_TIMEOUT,
                new ProtocolHost.Answer() {
                    @Override
                    public void connected(HostConnection another) {
                        monitor.endRedial(remote());
                        host.incrementCounter("way-found-again");
                        if (over) {
                            closeIfRedundant(another);
                        } else {
                            spare.add(another);
                        }
                    }

                    @Override
                    public void failed(PeerException why) {
                        monitor.endRedial(remote());
                        host.incrementCounter("way-not-found-again");
                    }
                });
    }

    /** Probes a second connection to the same peer. */
    void probeSecondary(HostConnection other) {
        if (over || secondaryProbes >= SECONDARY_PROBES_MAX) {
            return;
        }
        secondaryProbes++;
        long sinceNs = home.nowNs();
        other.loop()
                .execute(() -> sendProbe(
                        other,
                        new ProbeStream(ProbeType.AWAKE, () -> answeredOn(other, sinceNs), () -> secondaryProbes--)));
    }

    /**
     * Handles a response on a second connection.
     *
     * @param sinceNs the time at which that probe was sent; a late response to an early probe proves nothing
     */
    private void answeredOn(HostConnection other, long sinceNs) {
        if (over || !silent) {
            return;
        }
        if (!found && !connection.activityMonitor().isSilent()) {
            // Data has arrived since the probe timed out, so the connection is only slow.
            end();
            return;
        }
        if (!found) {
            // Open streams may still recover, but no new ones start on this connection.
            found = true;
            Supersedable.close(connection);
            monitor.onResponsive(other);
            if (!connection.relayed()) {
                monitor.lostDirect(remote());
            }
        }
        if (proofNs > sinceNs) {
            home.timer(() -> probeSecondary(other)).at(Math.clamp(proofNs, home.nowNs(), home.nowNs() + PROOF_NS));
        } else if (home.nowNs() - sinceNs > SLOW_NS && sinceNs < slowNs) {
            // A peer that has just woken up responds on all connections at once, so the other response may still be in
            // flight.
            slowNs = Math.min(slowNs, home.nowNs());
            home.timer(() -> probeSecondary(other)).at(home.nowNs() + PathMonitor.ROUND_NS);
        } else if (connection.relayed()) {
            // The relay may be the busy party. If it is silent too, its own probe handles that.
            monitor.relayOf(connection)
                    .ifPresent(relay -> relay.loop()
                            .execute(() -> sendProbe(
                                    relay, new ProbeStream(ProbeType.AWAKE, this::abortIfStillSilent, () -> {}))));
        } else {
            abortIfStillSilent();
        }
    }

    /**
     * Aborts the connection if it is still silent after the local event loop has run. The peer is known to be
     * responsive at this point.
     */
    private void abortIfStillSilent() {
        PathMonitor.afterLoopIteration(connection.loop(), () -> {
            if (connection.activityMonitor().receiveCount() == receiveCount) {
                host.incrementCounter("way-lost");
                connection.abort(
                        "way-lost", "its network path failed, and there is another connection to the same peer");
            }
        });
    }
}
