package dev.starling.internal.host.spi;

import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.lang.System.Logger.Level;
import java.util.function.BiConsumer;

/**
 * A protocol for a peer's options that sends the lines of the peer's problem log elsewhere.
 *
 * @param output runs on an event loop
 */
public record LogRedirection(BiConsumer<Level, String> output) implements HostProtocol {
    @Override
    public void begin(ProtocolHost host) {
        InternalHost.of(host).problems().redirect(output);
    }
}
