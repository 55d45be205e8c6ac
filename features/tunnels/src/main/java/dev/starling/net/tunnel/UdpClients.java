package dev.starling.net.tunnel;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** The sessions of the local addresses that send to one forwarded UDP port. The least recently used one is replaced. Thread-safe. */
final class UdpClients {
    private static final class Client {
        final UdpSockets.Flow address;
        /** The time of the last request or keep-alive. */
        long refreshedNs;

        Client(UdpSockets.Flow address) {
            this.address = address;
        }
    }

    private final UdpTunnels tunnels;
    private final SequencedMap<UdpSockets.Flow, Integer> sessions = new LinkedHashMap<>();
    private final Map<Integer, Client> clients = new HashMap<>();

    UdpClients(UdpTunnels tunnels) {
        this.tunnels = tunnels;
    }

    synchronized int sessionOf(UdpSockets.Flow client) {
        Integer session = sessions.get(client);
        if (session == null) {
            if (sessions.size() == UdpTunnels.SESSIONS_PER_CALLER) {
                clients.remove(sessions.pollFirstEntry().getValue());
            }
            session = tunnels.nextSession();
        }
        clients.computeIfAbsent(session, first -> new Client(client)).refreshedNs = tunnels.nowNs();
        sessions.putLast(client, session);
        return session;
    }

    synchronized UdpSockets.@Nullable Flow addressOf(int session) {
        Client client = clients.get(session);
        if (client == null) {
            return null;
        }
        sessions.putLast(client.address, session);
        return client.address;
    }

    /** Returns whether the session needs a keep-alive, which the caller must then send. */
    synchronized boolean takeKeepAlive(int session) {
        Client client = clients.get(session);
        if (client == null || tunnels.nowNs() - client.refreshedNs < tunnels.refreshIntervalNs()) {
            return false;
        }
        client.refreshedNs = tunnels.nowNs();
        return true;
    }

    /** Forgets all sessions, and returns those that may still exist at the other side. */
    synchronized List<Integer> removeAll() {
        long oldestNs = tunnels.nowNs() - tunnels.sessionTimeoutNs();
        List<Integer> recent = clients.entrySet().stream()
                .filter(entry -> entry.getValue().refreshedNs >= oldestNs)
                .map(Map.Entry::getKey)
                .toList();
        sessions.clear();
        clients.clear();
        return recent;
    }
}
