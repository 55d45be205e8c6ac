package dev.starling.net.tunnel;

import java.net.SocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** The sessions of the local addresses that send to one forwarded UDP port. The least recently used one is replaced. Thread-safe. */
final class UdpClients {
    private final UdpTunnels tunnels;
    private final SequencedMap<SocketAddress, Integer> sessions = new LinkedHashMap<>();
    private final Map<Integer, SocketAddress> addresses = new HashMap<>();

    UdpClients(UdpTunnels tunnels) {
        this.tunnels = tunnels;
    }

    synchronized int sessionOf(SocketAddress client) {
        Integer session = sessions.get(client);
        if (session == null) {
            if (sessions.size() == UdpTunnels.SESSIONS_PER_CALLER) {
                addresses.remove(sessions.pollFirstEntry().getValue());
            }
            session = tunnels.nextSession();
            addresses.put(session, client);
        }
        sessions.putLast(client, session);
        return session;
    }

    synchronized @Nullable SocketAddress addressOf(int session) {
        SocketAddress client = addresses.get(session);
        if (client != null) {
            sessions.putLast(client, session);
        }
        return client;
    }
}
