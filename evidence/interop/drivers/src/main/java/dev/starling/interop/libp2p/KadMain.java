package dev.starling.interop.libp2p;

import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.libp2p.kad.value.IpnsName;
import dev.starling.libp2p.KadPeer;
import dev.starling.libp2p.Validator;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Some Starling hosts that serve Kademlia on loopback; the same commands and reports as kad/js-peer.mjs. */
public final class KadMain {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private record Host(Peer peer, Dht dht) {}

    private final World world;
    private final List<Host> hosts;

    private KadMain(World world, List<Host> hosts) {
        this.world = world;
        this.hosts = hosts;
    }

    /**
     * Runs until the command {@code quit} or the end of standard input.
     *
     * @param args one JSON object: how many hosts, and where they begin
     */
    public static void main(String[] args) throws IOException {
        JsonNode options = JsonMapper.shared().readTree(args[0]);
        try (RealWorld world = RealWorld.open(Lines::error)) {
            List<Host> hosts = new ArrayList<>();
            for (int i = 0; i < options.get("hosts").asInt(); i++) {
                hosts.add(open(world, options));
            }
            new KadMain(world, hosts).run();
        }
    }

    private static Host open(World world, JsonNode options) {
        Peer peer = world.peer(set -> {
            set.srp(false).listen("/ip4/127.0.0.1/tcp/0");
            options.path("bootstrap").forEach(address -> set.bootstrap(address.asString()));
        });
        return new Host(peer, Dht.on(peer, DhtOptions.anyLocalDht().validator("interop", new Anything())));
    }

    /** What the checks put is as good as anything else. */
    private static final class Anything implements Validator {
        @Override
        public void check(Bytes key, Bytes value, long epochMs) {}

        @Override
        public boolean isBetter(Bytes value, Bytes than) {
            return false;
        }
    }

    private void run() throws IOException {
        Lines.report(
                "ready",
                Lines.of(
                        "peerIds",
                        hosts.stream()
                                .map(host -> host.peer.peerId().toString())
                                .toList(),
                        "addrs",
                        hosts.stream()
                                .map(host -> host.peer.addresses().getFirst().toString())
                                .toList()));
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            JsonNode command = JsonMapper.shared().readTree(line);
            if (command.path("command").asString("").equals("quit")) {
                return;
            }
            world.spawn("command", () -> obey(command));
        }
    }

    private void obey(JsonNode command) {
        Map<String, Object> reply = Lines.of("id", command.path("id").asLong(0));
        try {
            reply.putAll(answer(command));
        } catch (RuntimeException e) {
            reply.put("failed", String.valueOf(e.getMessage()));
        }
        Lines.report("reply", reply);
    }

    private static Multihash content(JsonNode command) {
        byte[] text = command.get("text").asString().getBytes(StandardCharsets.UTF_8);
        return Multihash.sha2_256(Bytes.wrap(Hashes.sha256(text)));
    }

    private static List<String> texts(List<Multiaddr> addresses) {
        return addresses.stream().map(Multiaddr::toString).toList();
    }

    private Map<String, Object> answer(JsonNode command) {
        Host host = hosts.get(command.path("host").asInt(0));
        Dht dht = host.dht;
        return switch (command.get("command").asString()) {
            case "members" -> Lines.of("known", dht.status().routingTableSize());
            case "findPeer" -> {
                PeerId wanted = PeerId.parse(command.get("peer").asString());
                yield Lines.of(
                        "addrs", texts(dht.findAddresses(wanted).await(PATIENCE).addresses()));
            }
            case "provide" ->
                Lines.of(
                        "holders",
                        dht.startProviding(content(command)).await(PATIENCE).size());
            case "providers" ->
                Lines.of(
                        "peerIds",
                        dht.findProviders(content(command), 1).await(PATIENCE).stream()
                                .map(KadPeer::id)
                                .map(PeerId::toString)
                                .toList());
            case "put" ->
                Lines.of(
                        "holders",
                        dht.putValue(
                                        Bytes.utf8(command.get("key").asString()),
                                        Bytes.utf8(command.get("value").asString()))
                                .await(PATIENCE)
                                .size());
            case "get" ->
                Lines.of(
                        "value",
                        dht.getValue(Bytes.utf8(command.get("key").asString()))
                                .await(PATIENCE)
                                .text());
            case "publish" -> {
                dht.publishName(command.get("value").asString()).await(PATIENCE);
                yield Lines.of("name", IpnsName.text(host.peer.peerId()));
            }
            case "resolve" ->
                Lines.of(
                        "value",
                        dht.resolveName(IpnsName.parse(command.get("name").asString()))
                                .await(PATIENCE));
            case "problems" -> Lines.of("problems", problems());
            default -> throw new IllegalArgumentException("unknown command " + command);
        };
    }

    /** What any host could not read. */
    private Map<String, Long> problems() {
        Map<String, Long> all = new TreeMap<>();
        for (Host host : hosts) {
            host.peer.status().counters().forEach((name, count) -> {
                if (name.contains("malformed") || name.contains("kad-refused")) {
                    all.merge(name, count, Long::sum);
                }
            });
        }
        return all;
    }
}
