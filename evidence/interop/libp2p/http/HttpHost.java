import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.encoding.Multiaddr;
import dev.starling.http.PeerHttpClient;
import dev.starling.http.PeerHttpExchange;
import dev.starling.http.PeerHttpRequest;
import dev.starling.http.PeerHttpResponse;
import dev.starling.http.PeerHttpServer;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.HashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Starling's side of http.mjs: an HTTP server, and a client that takes commands as JSON lines. Bodies are in base64. */
public final class HttpHost {
    private static final JsonMapper JSON = JsonMapper.shared();

    private HttpHost() {}

    public static void main(String[] arguments) throws IOException {
        try (RealWorld world =
                RealWorld.open((where, cause) -> report("error", Map.of("where", where, "message", "" + cause)))) {
            Peer peer = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/tcp/0"));
            PeerHttpServer.start(peer, caller -> true)
                    .servePing()
                    .protocol("/echo/1", "/echo", exchange -> echo(exchange, false))
                    .route("/chunked", exchange -> echo(exchange, true))
                    .route("/who", exchange -> exchange.respond(200, exchange.caller() + " " + exchange.subpath()));
            report("ready", Map.of("peerId", "" + peer.peerId(), "addrs", new String[] {"" + peer.addresses().getFirst()}));
            obey(PeerHttpClient.on(peer));
        }
    }

    private static void echo(PeerHttpExchange exchange, boolean chunked) throws IOException {
        byte[] body = exchange.body().readAllBytes();
        exchange.responseHeader("X-Bird", exchange.header("X-Bird").orElse("none"))
                .respondStreaming(200, chunked ? -1 : body.length)
                .write(body);
    }

    private static void obey(PeerHttpClient client) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            JsonNode command = JSON.readTree(line);
            if (command.get("command").asString().equals("quit")) {
                return;
            }
            Map<String, Object> reply = new HashMap<>(Map.of("id", command.get("id")));
            try {
                reply.putAll(run(client, command));
            } catch (RuntimeException e) {
                reply.put("failed", e.toString());
            }
            report("reply", reply);
        }
    }

    private static Map<String, Object> run(PeerHttpClient client, JsonNode command) {
        String to = command.get("to").asString();
        return switch (command.get("command").asString()) {
            case "protocols" -> Map.of("paths", client.protocols(Multiaddr.parse(to)));
            case "ping" -> Map.of("ns", client.ping(Multiaddr.parse(to)).toNanos());
            case "fetch" -> fetch(client, PeerHttpRequest.to(to), command);
            default -> throw new IllegalArgumentException("unknown command " + command.get("command"));
        };
    }

    private static Map<String, Object> fetch(PeerHttpClient client, PeerHttpRequest get, JsonNode command) {
        PeerHttpRequest request = get.header("X-Bird", "swift");
        if (command.has("body")) {
            byte[] body = command.get("body").binaryValue();
            request = request.method("POST").body(body);
        }
        PeerHttpResponse response = client.send(request);
        return Map.of("status", response.status(), "headers", response.headers(), "body", response.bytes());
    }

    private static synchronized void report(String kind, Map<String, Object> fields) {
        Map<String, Object> line = new HashMap<>(fields);
        line.put("report", kind);
        System.out.println(JSON.writeValueAsString(line));
    }
}
