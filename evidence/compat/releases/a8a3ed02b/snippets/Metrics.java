// Compiled only, from docs/reference/metrics.md
import dev.starling.micrometer.PeerMetrics;
import dev.starling.peer.Peer;
import io.micrometer.core.instrument.MeterRegistry;

public class Metrics {
    void bind(Peer peer, MeterRegistry registry) {
        PeerMetrics metrics = new PeerMetrics(peer);
        metrics.bindTo(registry);
    }
}
