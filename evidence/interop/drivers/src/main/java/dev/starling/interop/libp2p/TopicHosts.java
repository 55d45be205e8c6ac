package dev.starling.interop.libp2p;

import com.sun.management.OperatingSystemMXBean;
import dev.starling.config.GossipConfig;
import dev.starling.encoding.Multiaddr;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Several Starling hosts in one topic, as one process: options as one JSON argument, commands and reports as JSON lines, the same as
 * topics/js-hosts.mjs.
 */
public final class TopicHosts {
    private static final String TOPIC = "news";
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final List<Host> hosts = new ArrayList<>();

    private static final class Host {
        final Peer peer;
        final Gossip gossip;
        final AtomicLong heard = new AtomicLong();
        Topic topic;

        Host(Peer peer, Gossip gossip) {
            this.peer = peer;
            this.gossip = gossip;
            topic = join();
        }

        Topic join() {
            topic = gossip.topic(TOPIC);
            topic.subscribe(message -> heard.incrementAndGet());
            return topic;
        }
    }

    private TopicHosts(World world, int count, int mesh) {
        GossipConfig config =
                mesh == 0 ? GossipConfig.DEFAULT : GossipConfig.DEFAULT.mesh(GossipConfig.Mesh.DEFAULT.degree(mesh));
        for (int i = 0; i < count; i++) {
            Peer peer = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/tcp/0"));
            hosts.add(new Host(peer, Gossip.on(peer, config)));
        }
    }

    /**
     * Runs until the command {@code quit} or the end of standard input.
     *
     * @param args one JSON object: hosts, and mesh where it is not the default
     */
    public static void main(String[] args) throws IOException {
        JsonNode options = JsonMapper.shared().readTree(args[0]);
        try (RealWorld world = RealWorld.open(Lines::error)) {
            new TopicHosts(
                            world,
                            options.get("hosts").asInt(),
                            options.path("mesh").asInt(0))
                    .run();
        }
    }

    private void run() throws IOException {
        Lines.report(
                "ready",
                Lines.of(
                        "hosts",
                        hosts.stream()
                                .map(host -> Lines.of(
                                        "peerId",
                                        host.peer.peerId().toString(),
                                        "addr",
                                        host.peer.addresses().getFirst().toString()))
                                .toList()));
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            JsonNode command = JsonMapper.shared().readTree(line);
            if (command.get("command").asString().equals("quit")) {
                return;
            }
            Map<String, Object> reply = Lines.of("id", command.get("id").asLong());
            try {
                reply.putAll(answer(command));
            } catch (RuntimeException e) {
                reply.put("failed", String.valueOf(e));
            }
            Lines.report("reply", reply);
        }
    }

    private Map<String, Object> answer(JsonNode command) {
        Host host = hosts.get(command.path("host").asInt(0));
        switch (command.get("command").asString()) {
            case "dial" ->
                host.peer.connect(List.of(Multiaddr.parse(command.get("addr").asString())), PATIENCE);
            case "publish" ->
                publish(host, command.get("count").asInt(), command.get("bytes").asInt());
            case "rejoin" -> {
                host.topic.close();
                host.join();
            }
            case "counts" -> {
                return counts();
            }
            default -> throw new IllegalArgumentException("unknown command " + command);
        }
        return Lines.of();
    }

    private static void publish(Host host, int count, int bytes) {
        byte[] message = new byte[bytes];
        for (int i = 0; i < count; i++) {
            Arrays.fill(message, (byte) i);
            host.topic.publish(message).await(PATIENCE);
        }
    }

    private Map<String, Object> counts() {
        SortedMap<String, Long> all = new TreeMap<>();
        hosts.forEach(host -> host.gossip.counters().forEach((name, value) -> all.merge(name, value, Long::sum)));
        return Lines.of(
                "heard",
                hosts.stream().map(host -> host.heard.get()).toList(),
                "peers",
                hosts.stream().map(host -> host.topic.peers().size()).toList(),
                "cpuSeconds",
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime() / 1e9,
                "gossip",
                all);
    }
}
