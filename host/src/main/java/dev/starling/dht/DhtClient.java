package dev.starling.dht;

import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.libp2p.kad.KadInput;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.internal.libp2p.kad.wire.KadStream;
import dev.starling.libp2p.KadPeer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Sends DHT requests to other nodes, each on a new stream. */
final class DhtClient {
    /** The time for which a request waits for its connection, so that unreachable nodes do not delay a lookup. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /**
     * While nodes are scarce, a few dials outlast their requests. A slow node then joins the routing table when it has
     * identified itself, and serves the repeated query.
     */
    private static final Duration LONG_DIAL_TIMEOUT = Duration.ofMinutes(3);

    private static final int LONG_DIALS_MAX = 8;

    interface Outcomes {
        /** @param reached false if the node could not be dialed or has not responded in time, and true if it has refused the request */
        void accept(PeerId node, KadInput outcome, boolean reached);
    }

    private final ProtocolHost host;
    private final AddressPolicy addressPolicy;
    private final List<String> protocols;
    private final Outcomes machine;
    private final TrafficCounter traffic;
    private final Set<PeerId> longDials = new HashSet<>();
    /** The short dials in progress, by request number. */
    private final Map<Long, Dial> dials = new HashMap<>();

    /** @param machine receives the responses and failures, on the host's event loop */
    DhtClient(
            ProtocolHost host,
            AddressPolicy addressPolicy,
            List<String> protocols,
            Outcomes machine,
            TrafficCounter traffic) {
        this.host = host;
        this.addressPolicy = addressPolicy;
        this.protocols = protocols;
        this.machine = machine;
        this.traffic = traffic;
    }

    void send(long number, KadPeer to, KadMessage request, boolean nodesScarce) {
        Dial dial = new Dial(number, to.id(), request);
        if (nodesScarce && longDials.size() < LONG_DIALS_MAX && longDials.add(to.id())) {
            dial.requestTimer = host.eventLoop().timer(dial::giveUp);
            dial.requestTimer.at(host.eventLoop().nowNs() + CONNECT_TIMEOUT.toNanos());
        }
        Duration timeout = dial.requestTimer == null ? CONNECT_TIMEOUT : LONG_DIAL_TIMEOUT;
        host.connectUntrusted(to.id(), to.addresses(), addressPolicy.source(), timeout, dial);
    }

    /**
     * Ends a request that nothing waits for if it has no connection yet. In the public network, the dials that lookups leave behind would
     * otherwise take all slots. Returns whether it did, in which case no outcome is reported.
     */
    boolean cancelDial(long number) {
        Dial dial = dials.remove(number);
        if (dial != null) {
            dial.givenUp = true;
            host.incrementCounter("kad-unreachable");
            host.eventLoop().execute(dial::cancel);
        }
        return dial != null;
    }

    /** The connection attempt for one request. Runs on the host's event loop. */
    private final class Dial implements ProtocolHost.ConnectCallback {
        private final long number;
        private final PeerId peer;
        private final KadMessage request;
        /** Ends the request of a long dial. */
        private LinkLoop.@Nullable Timer requestTimer;

        private @Nullable Dialing attempt;
        private boolean givenUp;

        Dial(long number, PeerId peer, KadMessage request) {
            this.number = number;
            this.peer = peer;
            this.request = request;
        }

        @Override
        public void started(Dialing given) {
            if (requestTimer == null) {
                attempt = given;
                dials.put(number, this);
            }
        }

        void cancel() {
            if (attempt != null) {
                attempt.cancel();
            }
        }

        @Override
        public void connected(HostConnection connection) {
            end();
            if (!givenUp) {
                ByteBuffer framed = traffic.count(KadStream.framed(request));
                StreamUse<Optional<KadMessage>> use = new StreamUse<>(
                        KadStream.asking(request.type(), framed),
                        new ResponseHandler(number, connection, request.type()));
                connection.loop().execute(() -> connection.open(protocols, use));
            }
        }

        @Override
        public void failed(PeerException why) {
            end();
            giveUp();
        }

        private void end() {
            attempt = null;
            dials.remove(number);
            if (requestTimer != null) {
                requestTimer.at(Env.NEVER);
                longDials.remove(peer);
            }
        }

        private void giveUp() {
            if (!givenUp) {
                givenUp = true;
                host.incrementCounter("kad-unreachable");
                machine.accept(peer, new KadInput.Unanswered(number), /* reached= */ false);
            }
        }
    }

    /** Receives the response to one request. Runs on the connection's event loop. */
    private final class ResponseHandler implements StreamUse.Result<Optional<KadMessage>> {
        private final long number;
        private final HostConnection connection;
        private final KadMessage.Type requestType;
        private boolean reported;

        ResponseHandler(long number, HostConnection connection, KadMessage.Type requestType) {
            this.number = number;
            this.connection = connection;
            this.requestType = requestType;
        }

        private void report(KadInput input, boolean reached) {
            if (!reported) {
                reported = true;
                host.eventLoop().execute(() -> machine.accept(connection.remote(), input, reached));
            }
        }

        @Override
        public boolean isExpendable() {
            return true;
        }

        @Override
        public void ready(Optional<KadMessage> answer) {
            report(new KadInput.Answered(number, AddressPolicy.observedIp(connection.remoteAddress()), answer), true);
        }

        @Override
        public void ended(String code, String reason) {
            if (requestType == KadMessage.Type.ADD_PROVIDER && CloseCode.RESET.isWithAnyDetail(code)) {
                // ADD_PROVIDER has no response. js-libp2p stores the record and then resets the stream.
                ready(Optional.empty());
                return;
            }
            if (!reported) {
                host.incrementCounter(CloseCode.KAD_MALFORMED.is(code) ? code : "kad-unanswered");
            }
            report(new KadInput.Unanswered(number), CloseCode.RESET.isWithAnyDetail(code));
        }
    }
}
