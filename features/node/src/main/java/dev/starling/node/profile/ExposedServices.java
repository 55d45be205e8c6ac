package dev.starling.node.profile;

import dev.starling.net.tunnel.Exposure;
import dev.starling.net.tunnel.TunnelEvent;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.peer.Peer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps the tunnels of one peer equal to a list of declarations. This class is not thread-safe. */
public final class ExposedServices {
    private final Peer peer;
    private final Consumer<TunnelEvent> events;
    private final Map<TunnelDeclaration, Exposure> open = new HashMap<>();
    private @Nullable Tunnels tunnels;
    private @Nullable Contacts applied;

    public ExposedServices(Peer peer, Consumer<TunnelEvent> events) {
        this.peer = peer;
        this.events = events;
    }

    /** Starts and ends tunnels, and applies changed contacts. Of two declarations with one name, the first counts. */
    public void update(List<TunnelDeclaration> declarations, Contacts contacts) {
        Map<String, TunnelDeclaration> wanted = new LinkedHashMap<>();
        declarations.forEach(one -> wanted.putIfAbsent(one.name(), one));
        for (TunnelDeclaration old : List.copyOf(open.keySet())) {
            Exposure gone = wanted.containsValue(old) ? null : open.remove(old);
            if (gone != null) {
                gone.close();
            }
        }
        if (applied == null || !applied.all().equals(contacts.all())) {
            open.forEach((declaration, exposure) -> exposure.allow(declaration.rule(contacts)));
            applied = contacts;
        }
        for (TunnelDeclaration one : wanted.values()) {
            if (!open.containsKey(one)) {
                open.put(one, tunnels().expose(one.name(), one.target(), one.rule(contacts)));
            }
        }
    }

    private Tunnels tunnels() {
        if (tunnels == null) {
            tunnels = Tunnels.on(peer).onEvent(events);
        }
        return tunnels;
    }

    public List<String> names() {
        return open.keySet().stream().map(TunnelDeclaration::name).sorted().toList();
    }
}
