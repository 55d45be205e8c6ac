package dev.starling.testbed.demo;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.filesharing.gnutella.GnutellaCommand;
import dev.starling.filesharing.gnutella.GnutellaConfig;
import dev.starling.filesharing.gnutella.GnutellaEvent;
import dev.starling.filesharing.gnutella.GnutellaMachine;
import dev.starling.filesharing.gnutella.GnutellaMessage;
import dev.starling.filesharing.gnutella.GnutellaMessage.Query;
import dev.starling.filesharing.gnutella.GnutellaMessage.QueryHit;
import dev.starling.filesharing.gnutella.Guid;
import dev.starling.filesharing.gnutella.Library;
import dev.starling.testbed.demo.HopNetwork.Arrival;
import dev.starling.testbed.demo.Scene.Tone;
import dev.starling.testbed.observe.Edge;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Servents of Gnutella 0.4, and the record of one search by peer 0 among them. */
final class GnutellaSearch {
    private static final Set<Integer> OWNERS = Set.of(7, 9);
    private static final GnutellaMessage.Result SONG =
            new GnutellaMessage.Result(1, 5_000_000, Bytes.utf8("Moonlight Sonata.mp3"), Bytes.EMPTY);

    private final int ttl;
    private final SplittableRandom random;
    private final List<GnutellaMachine> servents = new ArrayList<>();
    private final HopNetwork<GnutellaMessage, GnutellaCommand, GnutellaEvent> network;
    /** The copy of the Query that each peer accepted. */
    private final Map<Integer, Arrival<GnutellaMessage, GnutellaEvent>> accepted = new TreeMap<>();
    /** The peers that each QueryHit has passed, by the servent that sent it. */
    private final Map<Guid, String> hitPaths = new HashMap<>();

    private final Map<Edge, Scene.Link> links = new HashMap<>();
    private final List<QueryHit> hits = new ArrayList<>();
    private String pushPath = "";
    private boolean pushArrived;
    private int copies;

    GnutellaSearch(long seed, int ttl) {
        this.ttl = ttl;
        random = new SplittableRandom(seed);
        for (int peer = 0; peer < SmallMesh.PEERS; peer++) {
            Library library = OWNERS.contains(peer) ? Library.of(List.of(SONG)) : Library.EMPTY;
            servents.add(new GnutellaMachine(
                    GnutellaConfig.SERVENT.ttl(ttl),
                    Guid.random(random),
                    address(peer),
                    library,
                    SmallMesh.neighbours(peer)));
        }
        network = new HopNetwork<>(seed, servents, (event, peer) -> observe(event));
    }

    private static Endpoint address(int peer) {
        return Endpoint.parse("192.0.2." + (100 + peer) + ":6346");
    }

    private void observe(GnutellaEvent event) {
        if (event instanceof GnutellaEvent.Hit(QueryHit hit)) {
            hits.add(hit);
        }
        pushArrived |= event instanceof GnutellaEvent.PushAsked;
    }

    Frame query() {
        network.command(0, new GnutellaCommand.Search(Guid.random(random), Bytes.utf8("moonlight")));
        return frame("Peer 0 sends a Query for “moonlight” with a new GUID and a TTL of " + ttl + ".", List.of());
    }

    Frame push() {
        if (hits.isEmpty() || !pushPath.isEmpty()) {
            throw new IllegalArgumentException("peer 0 has no new hit; run \"query 3; finish\" first");
        }
        network.command(
                0,
                new GnutellaCommand.AskPush(Guid.random(random), hits.getFirst().servent(), SONG.index(), address(0)));
        pushPath = "0";
        return frame("Peer 0 sends a Push with its own address and the servent id from the QueryHit.", List.of());
    }

    Frame crash(int peer) {
        network.crash(peer);
        return frame("Peer " + peer + " crashes.", List.of());
    }

    boolean isQuiet() {
        return network.isQuiet();
    }

    /** Delivers the messages in flight. */
    Frame hop() {
        if (isQuiet()) {
            throw new IllegalArgumentException("no message is in flight; run \"query 3\" first");
        }
        List<Arrival<GnutellaMessage, GnutellaEvent>> queries = new ArrayList<>();
        List<Frame.Packet> packets = new ArrayList<>();
        List<String> sentences = new ArrayList<>();
        for (Arrival<GnutellaMessage, GnutellaEvent> arrival : network.advance(HopNetwork.HOP_MS)) {
            boolean isQuery = arrival.message() instanceof Query;
            String type = isQuery ? "Query" : arrival.message() instanceof QueryHit ? "QueryHit" : "Push";
            copies += isQuery ? 1 : 0;
            if (network.hasCrashed(arrival.to())) {
                packets.add(arrival.packet(type, /* dropped= */ true));
                sentences.add(
                        "The " + type + " from peer " + arrival.from() + " is lost at peer " + arrival.to() + ".");
            } else if (isQuery) {
                queries.add(arrival);
                packets.add(arrival.packet(
                        "TTL " + arrival.message().ttl(), arrival.events().isEmpty()));
            } else {
                recordRouted(arrival);
                packets.add(arrival.packet(type, /* dropped= */ false));
                sentences.add("Peer " + arrival.from() + " passes the " + type + " to peer " + arrival.to() + ".");
            }
        }
        if (!queries.isEmpty()) {
            sentences.addFirst(recordQueries(queries));
        }
        return frame(String.join(" ", sentences), packets);
    }

    /** Records the copies of one hop, and describes them. A servent reports only the first copy that it receives. */
    private String recordQueries(List<Arrival<GnutellaMessage, GnutellaEvent>> queries) {
        List<Integer> reached = new ArrayList<>();
        List<Integer> repeated = new ArrayList<>();
        for (Arrival<GnutellaMessage, GnutellaEvent> copy : queries) {
            if (copy.events().isEmpty()) {
                repeated.add(copy.to());
            } else {
                reached.add(copy.to());
                accepted.put(copy.to(), copy);
                highlight(copy, Tone.ACTIVE);
            }
        }
        return "The Query arrives with a TTL of " + queries.getFirst().message().ttl() + ", and is new to "
                + SmallMesh.names(reached) + "."
                + (repeated.isEmpty() ? "" : " A duplicate is dropped by " + SmallMesh.names(repeated) + ".");
    }

    private void recordRouted(Arrival<GnutellaMessage, GnutellaEvent> arrival) {
        if (arrival.message() instanceof QueryHit hit) {
            hitPaths.put(
                    hit.servent(),
                    hitPaths.getOrDefault(hit.servent(), String.valueOf(arrival.from())) + " → " + arrival.to());
            highlight(arrival, Tone.SUCCESS);
        } else {
            pushPath += " → " + arrival.to();
            highlight(arrival, Tone.FOCUS);
        }
    }

    private void highlight(Arrival<?, ?> arrival, Tone tone) {
        links.put(
                SmallMesh.edge(arrival.from(), arrival.to()),
                new Scene.Link(HopNetwork.ids(arrival.from(), arrival.to()), tone));
    }

    Outcome outcome(List<Frame> frames) {
        int duplicates = servents.stream().mapToInt(GnutellaMachine::duplicates).sum();
        List<Integer> missed = IntStream.range(1, SmallMesh.PEERS)
                .boxed()
                .filter(peer -> !accepted.containsKey(peer))
                .toList();
        return new Outcome(
                "Peers reached: " + accepted.size() + ". Copies: " + copies + ". Duplicates: " + duplicates + ". Hits: "
                        + hits.size() + ".",
                Map.of(
                        "reached",
                        accepted.size(),
                        "missed",
                        SmallMesh.names(missed),
                        "copies",
                        copies,
                        "duplicates",
                        duplicates,
                        "hits",
                        hits.size(),
                        "hitPath",
                        hits.isEmpty() ? "none" : path(hits.getFirst()),
                        "pushPath",
                        pushArrived ? pushPath : "none"),
                frames);
    }

    private String path(QueryHit hit) {
        return hitPaths.getOrDefault(hit.servent(), "");
    }

    Frame frame(String text, List<Frame.Packet> packets) {
        List<Scene.Node> nodes = IntStream.range(0, SmallMesh.PEERS)
                .mapToObj(peer -> Scene.Node.numbered(
                        peer, peer == 0 ? "searches" : OWNERS.contains(peer) ? "has the song" : "", tone(peer)))
                .toList();
        Scene.Table routes = new Scene.Table(
                "The Query at each peer",
                List.of("peer", "first came from", "TTL on arrival", "duplicates"),
                accepted.values().stream()
                        .map(copy -> Scene.Row.of(
                                tone(copy.to()),
                                copy.to(),
                                "peer " + copy.from(),
                                copy.message().ttl(),
                                servents.get(copy.to()).duplicates()))
                        .toList(),
                "No peer has received it.");
        Scene.Table results = new Scene.Table(
                "The hits at peer 0",
                List.of("download from", "path of the QueryHit"),
                hits.stream()
                        .map(hit -> Scene.Row.of(Tone.SUCCESS, hit.address(), path(hit)))
                        .toList(),
                "No hit has arrived.");
        return new Frame(
                network.nowMs(),
                text,
                packets,
                new Scene(nodes, SmallMesh.links(links), List.of(), List.of(routes, results)));
    }

    private Tone tone(int peer) {
        if (network.hasCrashed(peer)) {
            return Tone.ABSENT;
        }
        if (accepted.containsKey(peer)) {
            return OWNERS.contains(peer) ? Tone.SUCCESS : Tone.ACTIVE;
        }
        return peer == 0 ? Tone.FOCUS : Tone.PLAIN;
    }
}
