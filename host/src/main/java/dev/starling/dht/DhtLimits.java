package dev.starling.dht;

import dev.starling.config.KadConfig;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.problems.ProblemLog;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.Map;

/** Reports what the limits of a DHT server refuse or evict. */
final class DhtLimits {
    private final ProtocolHost host;
    /** The limits by the name of the state machine's counter. */
    private final Map<String, Limit> byCounter;

    DhtLimits(ProtocolHost host, KadConfig config) {
        this.host = host;
        KadConfig.Store store = config.store();
        String total = store.providersMax() + " provider records and " + store.valueBytesMax() + " bytes of values";
        String ofPeer = store.providersPerSender() + " and " + store.valuesPerSender() + " values of one peer";
        String remedy = "raise it if no other node holds the records (KadConfig.Store)";
        byCounter = Map.of(
                "kad-refused-no-room",
                new Limit("dht-store", "refused a DHT record", total + ", or " + ofPeer, remedy),
                "kad-evicted",
                new Limit("dht-evicted", "evicted the DHT record that is farthest from this node", total, remedy),
                "kad-refused-too-often",
                new Limit(
                        "dht-request-rate",
                        "refused a DHT request",
                        "50 requests a second from one peer",
                        "let that peer run fewer queries at once"));
    }

    /** Reports the limit that a counter stands for, if there is one. */
    void onCounted(String counter) {
        Limit limit = byCounter.get(counter);
        if (limit != null) {
            ProblemLog.of(host).limits().reached(limit, host.eventLoop().nowNs());
        }
    }
}
