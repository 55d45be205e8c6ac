package dev.starling.browser;

import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.webrtc.ChannelMessage;
import dev.starling.webrtc.ChannelOptions;
import dev.starling.webrtc.DataChannel;
import dev.starling.webrtc.PeerConnection;
import dev.starling.webrtc.WebRtc;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Serves plain data channels and takes its signalling as JSON lines. A channel with the label "bulk" counts binary
 * messages, answers the text "count", and sends N bytes for the text N. Every other channel echoes.
 */
public final class ChannelsHost {
    private static final JsonMapper JSON = new JsonMapper();
    private static final int BULK_MESSAGE_BYTES = 64 << 10;

    private final World world = RealWorld.open();
    private final Peer peer = world.peer(options -> options.srp(false));
    private final Map<Integer, PeerConnection> connections = new HashMap<>();
    private final WebRtc rtc;

    private ChannelsHost(JsonNode settings) {
        rtc = WebRtc.open(peer, options -> {
            JsonNode turn = settings.path("turn");
            if (turn.isObject()) {
                options.turn(
                        turn.get("address").asString(),
                        turn.get("username").asString(),
                        turn.get("credential").asString());
            }
        });
    }

    public static void main(String[] arguments) throws IOException {
        ChannelsHost host = new ChannelsHost(JSON.readTree(arguments[0]));
        report(Map.of("report", "ready"));
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null && !line.contains("\"quit\""); line = in.readLine()) {
            try {
                host.perform(JSON.readTree(line));
            } catch (PeerException e) {
                report(Map.of("report", "error", "message", e.getMessage()));
            }
        }
        host.world.close();
    }

    private static void report(Map<String, ?> fields) {
        System.out.println(JSON.writeValueAsString(fields));
    }

    private void perform(JsonNode command) {
        int id = command.path("id").asInt(0);
        PeerConnection known = connections.get(id);
        switch (command.get("command").asString()) {
            case "offer" -> begin(id, rtc.offer());
            case "answer" -> begin(id, rtc.answer(command.get("sdp").asString()));
            case "accept" -> known.acceptAnswer(command.get("sdp").asString());
            case "candidate" -> known.addCandidate(command.get("candidate").asString());
            case "open" -> {
                boolean reliable = command.path("reliable").asBoolean(true);
                serve(known.open(
                        command.get("label").asString(),
                        reliable ? ChannelOptions.RELIABLE : ChannelOptions.UNRELIABLE));
            }
            case "probe" -> {
                DataChannel channel = known.open("probe", ChannelOptions.RELIABLE);
                channel.send(command.get("text").asString());
                report(Map.of(
                        "report",
                        "probed",
                        "id",
                        id,
                        "text",
                        channel.receive().orElseThrow().text()));
            }
            case "close" -> known.close();
            default -> report(Map.of("report", "status", "open", known.isOpen(), "relayed", known.isRelayed()));
        }
    }

    private void begin(int id, PeerConnection connection) {
        connections.put(id, connection);
        report(Map.of("report", "description", "id", id, "sdp", connection.localDescription()));
        world.spawn("accept", () -> {
            try {
                while (true) {
                    connection.accept(Duration.ofHours(1)).ifPresent(this::serve);
                }
            } catch (PeerException e) {
                report(Map.of("report", "ended", "id", id, "code", e.code(), "message", e.getMessage()));
            }
        });
    }

    private void serve(DataChannel channel) {
        world.spawn("channel", () -> {
            long count = 0;
            try (channel) {
                for (Optional<ChannelMessage> next = channel.receive(); next.isPresent(); next = channel.receive()) {
                    count = handle(channel, next.get(), count);
                }
            } catch (PeerException e) {
                // The report for the connection has the reason.
            }
        });
    }

    private static long handle(DataChannel channel, ChannelMessage message, long count) {
        if (!channel.label().equals("bulk")) {
            if (message.isText()) {
                channel.send(message.text());
            } else {
                channel.send(message.data().backingArray());
            }
        } else if (!message.isText()) {
            return count + message.data().length();
        } else if (message.text().equals("count")) {
            channel.send(String.valueOf(count));
        } else {
            byte[] block = new byte[BULK_MESSAGE_BYTES];
            for (long left = Long.parseLong(message.text()); left > 0; left -= block.length) {
                channel.send(block);
            }
        }
        return 0;
    }
}
