package dev.starling.node.host;

import dev.starling.encoding.PeerId;
import dev.starling.net.tunnel.TunnelEvent;

/**
 * The content of a {@link TunnelEvent}, which may have happened in another process.
 *
 * @param exposed whether this side serves the tunnel
 */
public record TunnelNotice(
        TunnelEvent.Kind kind,
        String name,
        PeerId peer,
        boolean exposed,
        String reason,
        long sentBytes,
        long receivedBytes) {
    static TunnelNotice of(TunnelEvent event) {
        return new TunnelNotice(
                event.kind(),
                event.name(),
                event.peer(),
                event.exposed(),
                event.reason(),
                event.sentBytes(),
                event.receivedBytes());
    }
}
