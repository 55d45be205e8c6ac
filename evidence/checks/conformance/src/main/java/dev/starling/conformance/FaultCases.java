package dev.starling.conformance;

import static dev.starling.conformance.Case.outcome;
import static dev.starling.conformance.Case.timed;
import static dev.starling.conformance.PeerPair.TIMEOUT;
import static java.time.Duration.ofSeconds;

import dev.starling.peer.Connection;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.resumable.ResumableStream;
import dev.starling.resumable.ResumableStreams;
import java.time.Duration;
import java.util.List;

/** Idle periods, outages, address changes and restarts. */
final class FaultCases {

    private static final int TOLERANCE_SECONDS = 5;

    private FaultCases() {}

    static List<Case> of(Transport transport) {
        return List.of(
                transport.test("an idle stream stays open", "ok", FaultCases::idle),
                transport.test("a long outage ends an idle connection", "CLOSED", FaultCases::longOutage),
                transport.test(
                        "a long outage ends a connection with unacknowledged data",
                        "CLOSED",
                        FaultCases::longOutageInUse),
                transport.test("an idle stream survives a short outage", "ok", FaultCases::shortOutage),
                transport.test(
                        "an idle stream survives an outage that hits a keep-alive", "ok", FaultCases::mediumOutage),
                transport.test(
                        "a client that writes during a short outage recovers", "ok", FaultCases::shortOutageInUse),
                transport.test(
                        "a client that writes after an address change",
                        transport.usesUdp() ? "ok ok" : "CLOSED ok",
                        FaultCases::addressChange),
                transport.test(
                        "a client that only reads after an address change",
                        transport.usesUdp() ? "ok" : "CLOSED",
                        FaultCases::addressChangeOfReader),
                transport.test(
                        "a resumable stream in use soon notices an outage, and continues after it",
                        "ok ok",
                        FaultCases::resumableOutage),
                transport.test(
                        "a connection to a server that has restarted unnoticed fails", "CLOSED", FaultCases::restart));
    }

    private static String idle(PeerPair pair) {
        Stream stream = settled(pair);
        pair.world.sleep(ofSeconds(50));
        return outcome(() -> PeerPair.echo(stream));
    }

    private static String longOutage(PeerPair pair) {
        Stream stream = settled(pair);
        pair.clientHost.disconnect(TIMEOUT);
        return about(pair, bySilence(pair, 28), stream::read);
    }

    private static String longOutageInUse(PeerPair pair) {
        Stream stream = settled(pair);
        pair.clientHost.disconnect(TIMEOUT);
        return about(pair, bySilence(pair, 30), () -> PeerPair.echo(stream));
    }

    private static String shortOutage(PeerPair pair) {
        Stream stream = settled(pair);
        pair.clientHost.disconnect(ofSeconds(2));
        pair.world.sleep(ofSeconds(3));
        return echoAfterOutage(pair, stream);
    }

    /** The first keep-alive is lost, so this depends on its retransmission. */
    private static String mediumOutage(PeerPair pair) {
        Stream stream = settled(pair);
        pair.clientHost.disconnect(ofSeconds(15));
        pair.world.sleep(ofSeconds(45));
        return echoAfterOutage(pair, stream);
    }

    /**
     * A relayed connection is not always idle, because hole punching uses it. If the host has therefore replaced it, a new stream
     * must work instead.
     */
    private static String echoAfterOutage(PeerPair pair, Stream stream) {
        String outcome = timed(pair.world, 0, 5, () -> PeerPair.echo(stream));
        boolean replaced = pair.transport == Transport.RELAY
                && pair.client.status().counters().containsKey("host.way-lost");
        return replaced ? timed(pair.world, 0, 5, pair::openEcho) : outcome;
    }

    private static String shortOutageInUse(PeerPair pair) {
        Stream stream = settled(pair);
        pair.clientHost.disconnect(ofSeconds(2));
        return timed(pair.world, 0, 12, () -> {
            PeerPair.echo(stream);
            pair.openEcho();
        });
    }

    private static String addressChange(PeerPair pair) {
        Stream stream = settled(pair);
        pair.clientHost.changePublicAddress();
        String old = timed(pair.world, 0, 5, () -> PeerPair.echo(stream));
        pair.world.sleep(ofSeconds(1));
        return old + " " + outcome(pair::openEcho);
    }

    private static String addressChangeOfReader(PeerPair pair) {
        Pending<Boolean> changed = pair.world.pending();
        Stream stream = pair.open(push -> {
            changed.await(TIMEOUT);
            push.write(new byte[1]);
        });
        settled(pair);
        pair.clientHost.changePublicAddress();
        changed.complete(true);
        // The server learns of the change from the client's next keep-alive.
        return about(
                pair,
                switch (pair.transport) {
                    case QUIC -> 13;
                    case WEBRTC -> 9;
                    case TCP, WEBSOCKET, RELAY -> 27;
                },
                () -> stream.readExactly(1));
    }

    private static String resumableOutage(PeerPair pair) {
        String protocol = "/resumable-echo/1.0.0";
        pair.serverHost.call(there -> ResumableStreams.on(pair.server).handle(protocol, TIMEOUT, PeerPair::serveEcho));
        ResumableStream stream =
                (ResumableStream) ResumableStreams.on(pair.client).open(pair.connect(), protocol, TIMEOUT);
        stream.timeout(TIMEOUT);
        PeerPair.echo(stream);
        pair.world.sleep(ofSeconds(3));
        pair.clientHost.disconnect(ofSeconds(12));
        // On WebRTC, silence begins only when SCTP's congestion window is full.
        String noticed = timed(pair.world, 0, pair.transport == Transport.WEBRTC ? 10 : 5, () -> {
            for (int i = 0; i < 100 && stream.state() != ResumableStream.State.WAITING; i++) {
                stream.write(new byte[1]);
                pair.world.sleep(Duration.ofMillis(100));
            }
        });
        return noticed + " " + timed(pair.world, 0, 17, () -> PeerPair.echo(stream));
    }

    private static String restart(PeerPair pair) {
        // An open stream would keep the old server waiting until the outage is over.
        Connection connection = pair.connect();
        pair.world.sleep(ofSeconds(3));
        Duration end = pair.world.elapsed().plusSeconds(9);
        pair.clientHost.disconnect(ofSeconds(8));
        pair.closeServer();
        pair.startServer(pair.server.identity());
        pair.world.sleep(end.minus(pair.world.elapsed()));
        // WebRTC has no reset, so the connection lasts until its consent expires.
        return about(pair, pair.transport == Transport.WEBRTC ? 18 : 1, () -> connection.ping(TIMEOUT));
    }

    /** Returns an echo stream whose connection has finished its initial exchanges. */
    private static Stream settled(PeerPair pair) {
        Stream stream = pair.openEcho();
        pair.world.sleep(ofSeconds(3));
        return stream;
    }

    /** Returns the seconds after which a settled connection gives up: by the idle timeout, ICE consent, or the yamux ping. */
    private static int bySilence(PeerPair pair, int quicSeconds) {
        return switch (pair.transport) {
            case QUIC -> quicSeconds;
            case WEBRTC -> 27;
            case TCP, WEBSOCKET, RELAY -> 37;
        };
    }

    private static String about(PeerPair pair, int seconds, Runnable action) {
        return timed(pair.world, seconds - TOLERANCE_SECONDS, seconds + TOLERANCE_SECONDS, action);
    }
}
