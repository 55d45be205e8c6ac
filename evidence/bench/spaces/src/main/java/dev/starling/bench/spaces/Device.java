package dev.starling.bench.spaces;

import dev.starling.encoding.Multiaddr;
import dev.starling.net.RealWorld;
import dev.starling.net.StateFolder;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** A peer with a state folder. Unless it serves, it is offline until {@link #connect}, although it may have stored addresses. */
final class Device implements AutoCloseable {
    private final StateFolder folder;
    private final World world = RealWorld.open();
    private final boolean quic;
    private final Peer peer;
    private volatile boolean online;

    /** @param arguments those of the command {@code open} */
    Device(JsonNode arguments) {
        folder = StateFolder.open(Path.of(arguments.required("folder").asString()));
        quic = arguments.required("transport").asString().equals("quic");
        online = arguments.required("serving").asBoolean();
        peer = world.peer(folder.identity(), options -> {
            options.srp(false).store(folder.store()).gate((_, _, _) -> online);
            if (arguments.required("security").asString().equals("tls")) {
                options.security(List.of("tls"));
            }
            if (online) {
                options.listen(addressOf(0));
            }
        });
    }

    Peer peer() {
        return peer;
    }

    Path folder() {
        return folder.path();
    }

    /** Returns the reply to {@code open}. */
    Map<String, ?> describe() {
        // The address is /ip4/HOST/PROTOCOL/PORT/….
        return online
                ? Map.of(
                        "port",
                        Integer.valueOf(peer.addresses().getFirst().toString().split("/", -1)[4]))
                : Map.of();
    }

    Connection connect(JsonNode arguments) {
        online = true;
        return peer.connect(Multiaddr.parse(addressOf(arguments.required("port").asInt())));
    }

    private String addressOf(int port) {
        return "/ip4/127.0.0.1/" + (quic ? "udp/" + port + "/quic-v1" : "tcp/" + port);
    }

    @Override
    public void close() {
        world.close();
        folder.close();
    }
}
