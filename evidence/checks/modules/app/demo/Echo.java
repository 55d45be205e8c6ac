package demo;

import dev.starling.net.RealWorld;
import dev.starling.net.torrent.TorrentDownload;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcMethod;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Makes one call over each transport, and starts a torrent that has no peers. It prints one line for each. */
public final class Echo {
    private static final RpcMethod<String, String> ECHO = RpcMethod.of("/echo/1", RpcCodec.text(), RpcCodec.text());

    public static void main(String[] arguments) {
        try (World world = RealWorld.open()) {
            for (String transport : List.of("tcp/0", "tcp/0/ws", "udp/0/quic-v1")) {
                try {
                    Peer server = world.peer(options -> options.listen("/ip4/127.0.0.1/" + transport));
                    ECHO.serve(server, caller -> true, (text, call) -> text);
                    Peer client = world.peer(options -> {});
                    String answer = ECHO.call(client, server.addresses().getFirst(), "works", Duration.ofSeconds(60));
                    System.out.println(transport + " " + answer);
                } catch (PeerException e) {
                    System.out.println(transport + " fails: " + e.getMessage());
                }
            }
            try (TorrentDownload download = TorrentDownload.start(
                    world,
                    "0".repeat(40),
                    Path.of("downloads"),
                    options -> options.host("127.0.0.1").port(0).dht(false))) {
                System.out.println("torrent " + download.progress());
            }
        }
    }
}
