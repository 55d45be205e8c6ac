package dev.starling.internal.host.counters;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The definitions of a peer's counters. The first definition that matches a name applies. docs/build-site
 * generates their reference from this class.
 */
public final class CounterCatalog {
    /** The definitions of one part of a peer. */
    public record Section(String title, List<CounterDefinition> definitions) {}

    /** The value of one counter, with the codes in its name as labels. */
    public record Sample(CounterDefinition definition, Map<String, String> labels, long value) {}

    private static final Section CONNECTIONS = new Section(
            "Connections",
            List.of(
                    gauge("swarm.now.peers", "swarm.peers", "peers", "Peers with an open connection"),
                    gauge(
                            "swarm.now.connections.DIRECTION",
                            "swarm.connections",
                            "connections",
                            "Open connections, by direction (in or out)"),
                    gauge(
                            "swarm.now.pending.in",
                            "swarm.handshakes",
                            "connections",
                            "Inbound connections whose handshake is in progress"),
                    gauge("swarm.now.dials", "swarm.active.dials", "dials", "Addresses that are being dialed"),
                    gauge(
                            "swarm.now.connects",
                            "swarm.active.connects",
                            "requests",
                            "Connect requests that wait for a dial"),
                    gauge("swarm.now.failures", "swarm.backoff.entries", "entries", "Entries of the dial backoff"),
                    gauge("swarm.now.bans", "swarm.bans", "entries", "Current bans"),
                    gauge("swarm.now.tagged", "swarm.tagged.peers", "peers", "Peers with a connection manager tag"),
                    counter("swarm.dials", "swarm.dials", "dials", "Dials of single addresses"),
                    counter("swarm.dials.OUTCOME", "swarm.dial.outcomes", "dials", "Outcomes of those dials"),
                    counter(
                            "swarm.connects.OUTCOME",
                            "swarm.connects",
                            "requests",
                            "Outcomes of requests to connect to a peer, such as reached and given-up"),
                    counter(
                            "swarm.in.admitted",
                            "swarm.inbound.admitted",
                            "connections",
                            "Inbound connections that were admitted to a handshake"),
                    counter(
                            "swarm.in.refused.REASON",
                            "swarm.inbound.refused",
                            "connections",
                            "Inbound connections that were refused before the handshake"),
                    counter(
                            "swarm.in.dropped.REASON",
                            "swarm.inbound.dropped",
                            "connections",
                            "Inbound connections that were closed during the handshake"),
                    counter(
                            "swarm.kept.DIRECTION",
                            "swarm.established",
                            "connections",
                            "Connections that were established"),
                    counter(
                            "swarm.dropped.REASON",
                            "swarm.dropped",
                            "connections",
                            "Connections that the connection manager closed"),
                    counter("swarm.connects", "swarm.connect.requests", "requests", "Requests to connect to a peer"),
                    counter(
                            "swarm.in.failed.REASON",
                            "swarm.inbound.failed",
                            "connections",
                            "Inbound connections whose handshake failed"),
                    counter(
                            "swarm.gone.REASON",
                            "swarm.ended",
                            "connections",
                            "Established connections that ended without a decision of the connection manager"),
                    counter(
                            "swarm.EVENT",
                            "swarm.events",
                            "events",
                            "Rare events of the connection manager, such as tags that it refused"),
                    counter("host.dropped-REASON", "host.dropped", "connections", "Connections that this peer closed"),
                    counter("host.over-REASON", "host.ended", "connections", "Connections that ended"),
                    counter(
                            "host.undelivered-bytes",
                            "host.undelivered",
                            "bytes",
                            "Data that was written to a connection which ended before delivering it"),
                    counter(
                            "host.untrusted-address-rejected",
                            "host.rejected.addresses",
                            "addresses",
                            "Addresses from other peers that were not dialed because they resolve to a forbidden range"),
                    counter(
                            "host.protocol-failed",
                            "host.protocol.failures",
                            "exceptions",
                            "Exceptions from a protocol"),
                    counter(
                            "host.listener-failed",
                            "host.listener.failures",
                            "exceptions",
                            "Exceptions from a listener"),
                    counter(
                            "host.gate-failed",
                            "host.gate.failures",
                            "exceptions",
                            "Exceptions from the connection gate"),
                    counter(
                            "resources.refused.LIMIT",
                            "resources.refused",
                            "requests",
                            "Connections, streams and memory that a resource limit refused"),
                    gauge(
                            "resources.SCOPE.connections.DIRECTION",
                            "resources.connections",
                            "connections",
                            "Connections that a resource scope holds"),
                    gauge(
                            "resources.SCOPE.streams.DIRECTION",
                            "resources.streams",
                            "streams",
                            "Streams that a resource scope holds"),
                    gauge(
                            "resources.SCOPE.memory",
                            "resources.memory",
                            "bytes",
                            "Memory that a resource scope has reserved"),
                    gauge(
                            "resources.KIND",
                            "resources.scopes",
                            "scopes",
                            "Resource scopes of peers, of protocols, and of protocols per peer")));

    private static final Section TRANSPORTS = new Section(
            "Transports",
            List.of(
                    gauge("links.links-open", "links.open", "connections", "Open transport connections"),
                    gauge("links.links-listening", "links.listeners", "listeners", "Listeners of a simulated peer"),
                    gauge(
                            "links.links-dialing",
                            "links.active.dials",
                            "dials",
                            "Dials in progress of a simulated peer"),
                    gauge("links.link-sockets-open", "links.sockets", "sockets", "Open TCP sockets"),
                    counter("links.links-dialed", "links.dialed", "connections", "Outbound transport connections"),
                    counter("links.links-accepted", "links.accepted", "connections", "Inbound transport connections"),
                    counter("links.dials-failed-REASON", "links.failed.dials", "dials", "Transport dials that failed"),
                    counter(
                            "links.links-closed-REASON",
                            "links.closed",
                            "connections",
                            "Transport connections that were closed"),
                    counter("links.link-bytes-DIRECTION", "links.traffic", "bytes", "Traffic on transport connections"),
                    counter(
                            "links.link-accepts-failed",
                            "links.accept.failures",
                            "errors",
                            "Failures to accept a socket, for example for lack of file descriptors"),
                    counter(
                            "links.ws-EVENT",
                            "links.websocket.events",
                            "events",
                            "WebSocket upgrades that were refused or dropped, and pings that were ignored"),
                    counter(
                            "links.quic-handshakes-refused",
                            "links.quic.refused",
                            "handshakes",
                            "Inbound QUIC handshakes that were refused or have failed"),
                    counter(
                            "links.quic-resets-sent",
                            "links.quic.resets",
                            "packets",
                            "Stateless resets that were sent for packets of unknown QUIC connections"),
                    counter(
                            "links.quic-retries-sent",
                            "links.quic.retries",
                            "packets",
                            "Retry packets, with which a busy QUIC listener validates addresses"),
                    counter(
                            "links.quic-version-negotiations-sent",
                            "links.quic.version.negotiations",
                            "packets",
                            "Responses to clients of another QUIC version"),
                    counter(
                            "links.quic-dropped-REASON",
                            "links.quic.dropped",
                            "packets",
                            "Received QUIC packets and DATAGRAM frames that were discarded"),
                    counter(
                            "links.quic-connection-errors",
                            "links.quic.failures",
                            "connections",
                            "QUIC connections and handshakes that this side closed with an error"),
                    counter(
                            "links.quic-evictions",
                            "links.quic.evictions",
                            "connections",
                            "QUIC connections that were closed because the memory budget was used up"),
                    counter(
                            "links.quic-migrations",
                            "links.quic.migrations",
                            "events",
                            "Changes of the client's address on QUIC connections"),
                    counter(
                            "links.quic-packets-sent",
                            "links.quic.sent.packets",
                            "packets",
                            "QUIC packets that established connections have sent"),
                    counter(
                            "links.quic-packets-lost",
                            "links.quic.lost.packets",
                            "packets",
                            "QUIC packets that established connections have declared lost"),
                    counter(
                            "links.quic-probe-timeouts",
                            "links.quic.probe.timeouts",
                            "events",
                            "Times that a QUIC connection got no acknowledgment in time"),
                    counter(
                            "links.quic-offload-failures",
                            "links.quic.offload.failures",
                            "events",
                            "QUIC connections that keep their batches small, because segmentation offload loses packets"),
                    counter(
                            "links.quic-buffers-capped",
                            "links.quic.capped.buffers",
                            "sockets",
                            "QUIC sockets that got smaller buffers than the 4 MiB that they asked for"),
                    counter(
                            "links.quic-sends-failed",
                            "links.quic.failed.sends",
                            "errors",
                            "Sends of QUIC packets that the kernel refused"),
                    counter(
                            "links.quic-sends-withheld",
                            "links.quic.withheld.sends",
                            "events",
                            "Sends of QUIC packets to unvalidated addresses that the amplification limit stopped"),
                    counter(
                            "net.socket.sent",
                            "udp.sent.datagrams",
                            "datagrams",
                            "Datagrams sent on the peer's UDP sockets"),
                    counter(
                            "net.socket.received",
                            "udp.received.datagrams",
                            "datagrams",
                            "Datagrams received on the peer's UDP sockets"),
                    counter("net.socket.sentBytes", "udp.sent", "bytes", "The payload of the sent datagrams"),
                    counter(
                            "net.socket.receivedBytes",
                            "udp.received",
                            "bytes",
                            "The payload of the received datagrams"),
                    counter(
                            "net.socket.drop.REASON",
                            "udp.dropped.datagrams",
                            "datagrams",
                            "Datagrams that the peer dropped"),
                    counter(
                            "net.socket.EVENT",
                            "udp.events",
                            "events",
                            "Datagrams sent in batches, batches that the kernel refused, and sockets that could not be opened"),
                    counter(
                            "net.loop.drop.REASON",
                            "udp.dropped.commands",
                            "commands",
                            "Commands that a real peer's datagram event loop dropped"),
                    counter(
                            "net.commands.refused",
                            "udp.refused.commands",
                            "commands",
                            "Commands that a simulated peer's datagram protocol refused"),
                    counter(
                            "net.warnings",
                            "simulation.warnings",
                            "warnings",
                            "Warnings of a simulated peer, which a real peer would log"),
                    counter(
                            "net.path.drop.REASON",
                            "simulation.dropped.datagrams",
                            "datagrams",
                            "Datagrams that the simulated network dropped")));

    private static final Section DISCOVERY = new Section(
            "Discovery",
            List.of(
                    gauge("book.peers", "peerstore.peers", "peers", "Peers in the peer store"),
                    gauge("book.bytes", "peerstore.size", "bytes", "The size of the peer store"),
                    counter("book.writes", "peerstore.writes", "writes", "Times that the peer store was saved"),
                    counter("bootstrap.rounds", "bootstrap.rounds", "rounds", "Rounds of dialing the bootstrap peers"),
                    counter(
                            "bootstrap.wrong-peer",
                            "bootstrap.wrong.peers",
                            "addresses",
                            "Bootstrap addresses at which a different peer answered"),
                    counter(
                            "bootstrap.OUTCOME",
                            "bootstrap.dials",
                            "dials",
                            "Dials of bootstrap peers, as reached or failed"),
                    gauge("mdns.now.peers", "mdns.peers", "peers", "Peers that are present on the local network"),
                    gauge("mdns.peers", "mdns.cached.peers", "peers", "Peers in the multicast DNS cache"),
                    counter("mdns.lost", "mdns.lost.peers", "peers", "Peers that left the local network"),
                    counter(
                            "mdns.out.TYPE",
                            "mdns.sent.packets",
                            "packets",
                            "Multicast DNS queries and answers that were sent"),
                    counter(
                            "mdns.rejected.REASON",
                            "mdns.rejected.packets",
                            "packets",
                            "Multicast DNS packets that were rejected"),
                    counter(
                            "mdns.EVENT",
                            "mdns.events",
                            "events",
                            "The counters of the multicast DNS sockets, which are named like those below net"),
                    gauge("names.running", "dns.active.lookups", "lookups", "DNS lookups in progress"),
                    counter(
                            "host.kad-EVENT",
                            "dht.failures",
                            "events",
                            "DHT failures, such as unreachable nodes, malformed requests and records that were not republished"),
                    counter("host.rendezvous-OUTCOME", "rendezvous.requests", "requests", "Rendezvous requests")));

    private static final Section NAT_TRAVERSAL = new Section(
            "NAT traversal",
            List.of(
                    counter("host.reach-OUTCOME", "autonat.probes", "probes", "Results of this peer's AutoNAT probes"),
                    counter(
                            "host.autonat-refused",
                            "autonat.refused",
                            "requests",
                            "AutoNAT requests of other peers that this peer refused"),
                    counter("host.punch-OUTCOME", "holepunch.attempts", "attempts", "Hole punching attempts"),
                    counter(
                            "host.introduced",
                            "introductions.succeeded",
                            "dials",
                            "Direct dials arranged by a relay that succeeded"),
                    counter(
                            "host.introduced-in-vain",
                            "introductions.failed",
                            "dials",
                            "Direct dials arranged by a relay that failed"),
                    counter(
                            "host.way-EVENT",
                            "path.events",
                            "events",
                            "A UDP traversal had this outcome, or a path stopped answering (silent), was restored (found-again) or not"
                                    + " (not-found-again), or was given up (lost)"),
                    counter(
                            "host.path-EVENT",
                            "path.choices",
                            "events",
                            "A connection was superseded (left-silent, left-stalled, left-slow), another kind was dialed"
                                    + " (alternative-dialed), or a trial ended (trial-won, trial-lost)"),
                    counter(
                            "host.mapped-by-PROTOCOL",
                            "portmapping.created",
                            "mappings",
                            "Port mappings that were created"),
                    counter(
                            "host.mapping-EVENT",
                            "portmapping.events",
                            "mappings",
                            "Port mappings that were renewed or failed, and ignored responses"),
                    counter(
                            "host.relay-EVENT",
                            "relay.events",
                            "events",
                            "Reservations (reserved) and circuits (connected) that this relay granted, circuits that"
                                    + " reached their time limit (time-over), and refusals by status")));

    private static final Section APPLICATIONS = new Section(
            "Applications",
            List.of(
                    counter(
                            "host.gossip-EVENT",
                            "gossipsub.events",
                            "events",
                            "GossipSub messages and requests that were rejected"),
                    counter(
                            "host.documents-EVENT",
                            "documents.events",
                            "events",
                            "Document messages that were malformed or unreadable, synchronizations that failed"
                                    + " (not-compared), dropped waiting updates, and expired rooms of guests (forsaken)"),
                    counter(
                            "host.spaces-EVENT",
                            "spaces.events",
                            "events",
                            "Acts, commits and messages of spaces that were malformed or unauthorized (dropped)"),
                    counter("host.rooms-EVENT", "rooms.events", "events", "Browser clients that left or were refused"),
                    counter(
                            "host.transfer-EVENT",
                            "transfer.events",
                            "events",
                            "File pieces that failed their hash (wrong-piece) or did not arrive (piece-missed)"),
                    counter(
                            "host.transit-relay-EVENT",
                            "transit.events",
                            "events",
                            "Pairs that this wormhole transit relay joined, and connections that it refused (full, refused)"),
                    counter(
                            "host.bitswap-EVENT",
                            "bitswap.events",
                            "events",
                            "Blocks sent and received, blocks that were corrupt or duplicates, sources that fell silent,"
                                    + " were hedged or distrusted, dropped wants, stalled readers, and failures of streams, gateways and routers"),
                    counter(
                            "host.ipfs-EVENT",
                            "ipfs.events",
                            "events",
                            "Served files that changed (file-changed), and failures of the block store and of announcements"),
                    counter(
                            "host.webrtc-EVENT",
                            "webrtc.events",
                            "events",
                            "WebRTC connections that were established (connected) or ended (ended-REASON), retransmissions, and dropped packets by layer and reason"),
                    counter(
                            "host.rpc-CODE",
                            "rpc.errors",
                            "calls",
                            "RPC calls that got a built-in error, or that expired or were cancelled before their response was ready"),
                    counter(
                            "host.http-STATUS",
                            "http.errors",
                            "requests",
                            "HTTP requests that were refused or failed, and responses that were reset (aborted)"),
                    counter(
                            "host.socket-EVENT",
                            "sockets.refused",
                            "streams",
                            "Streams that a server socket reset because of the caller (denied), or because it was full or closed (not-accepted)"),
                    counter(
                            "host.tunnel-EVENT",
                            "tunnel.events",
                            "events",
                            "Tunnel connections that opened, closed, failed, were refused, began to wait or resumed, paths that stayed relayed, dropped UDP datagrams (udp-dropped-REASON) and evicted UDP sessions"),
                    counter(
                            "host.resume-EVENT",
                            "resume.events",
                            "events",
                            "Resumable streams that moved to another connection (succeeded), failed or were evicted, refused requests, and"
                                    + " failed searches for a peer"),
                    counter(
                            "host.datagram-EVENT",
                            "datagram.events",
                            "events",
                            "Datagrams of a PeerDatagramSocket that were sent, received or dropped (dropped-expired, -late, -overflow,"
                                    + " -incomplete, -malformed, -unsent, -unknown-flow, -refused, -closed), refused and failed flows,"
                                    + " and failed dials"),
                    counter(
                            "host.work-EVENT",
                            "compute.failures",
                            "events",
                            "Failures of volunteer computing: unreachable peers, malformed messages (nonsense) and old"
                                    + " announcements (stale-note)"),
                    counter(
                            "host.EVENT",
                            "host.events",
                            "events",
                            "All other events, including those that an application's protocol counts")));

    private static final Section LIMITS = new Section(
            "Limits",
            List.of(counter(
                    "limits.LIMIT",
                    "limits.reached",
                    "events",
                    "Refusals, evictions and losses that a limit caused; the log names its value and its setting")));

    private static final Section SRP = new Section(
            "The Stream Relay Protocol",
            List.of(
                    counter("srp.bytes.DIRECTION", "srp.traffic", "bytes", "The size of the packets received and sent"),
                    counter("srp.in.TYPE", "srp.received.packets", "packets", "Packets received"),
                    counter("srp.out.TYPE", "srp.sent.packets", "packets", "Packets sent"),
                    counter("srp.rejected.REASON", "srp.rejected.packets", "packets", "Packets that were rejected"),
                    counter("srp.relayed", "srp.relayed.packets", "packets", "Packets forwarded to other peers"),
                    counter(
                            "srp.delivered",
                            "srp.delivered.packets",
                            "packets",
                            "Packets delivered to this application")));

    public static final List<Section> SECTIONS =
            List.of(CONNECTIONS, TRANSPORTS, DISCOVERY, NAT_TRAVERSAL, APPLICATIONS, LIMITS, SRP);

    /** Applies to a name that no other definition matches, such as the counter of a custom transport. */
    public static final CounterDefinition OTHER = gauge("NAME", "other", "values", "Counters without a definition");

    private CounterCatalog() {}

    /** Describes a peer's counters. It omits those below {@code net.} that repeat a counter below {@code links.}. */
    public static List<Sample> samples(Map<String, Long> counters) {
        List<Sample> samples = new ArrayList<>();
        counters.forEach((name, value) -> {
            if (!name.startsWith("net.") || !counters.containsKey("links." + name.substring("net.".length()))) {
                samples.add(sample(name, value));
            }
        });
        return samples;
    }

    private static Sample sample(String name, long value) {
        for (Section section : SECTIONS) {
            for (CounterDefinition definition : section.definitions()) {
                Optional<Map<String, String>> labels = definition.labelsOf(name);
                if (labels.isPresent()) {
                    return new Sample(definition, labels.get(), value);
                }
            }
        }
        return new Sample(OTHER, Map.of("name", name), value);
    }

    private static CounterDefinition counter(String pattern, String metric, String unit, String description) {
        return new CounterDefinition(pattern, /* gauge= */ false, metric, unit, description);
    }

    private static CounterDefinition gauge(String pattern, String metric, String unit, String description) {
        return new CounterDefinition(pattern, /* gauge= */ true, metric, unit, description);
    }
}
