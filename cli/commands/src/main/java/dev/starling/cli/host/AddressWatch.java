package dev.starling.cli.host;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reports changes of a host's advertised addresses. */
final class AddressWatch implements HostProtocol {
    private final Consumer<List<String>> changed;
    private @Nullable ProtocolHost host;
    private List<String> before = List.of();

    /**
     * Creates a watcher.
     *
     * @param changed receives all current addresses, on the host's event loop
     */
    AddressWatch(Consumer<List<String>> changed) {
        this.changed = changed;
    }

    private static List<String> addresses(ProtocolHost host) {
        return host.addresses().stream()
                .map(address -> address.withPeerId(host.identity().peerId()))
                .map(Multiaddr::toString)
                .toList();
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
    }

    @Override
    public void hostChanged() {
        ProtocolHost present = host;
        if (present == null) {
            return;
        }
        List<String> now = addresses(present);
        if (!now.equals(before)) {
            // The first addresses are already printed as listen addresses.
            if (!before.isEmpty()) {
                changed.accept(now);
            }
            before = now;
        }
    }
}
