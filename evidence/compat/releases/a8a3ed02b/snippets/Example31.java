// From docs/how-to/webrtc.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import dev.starling.webrtc.ChannelOptions;
import dev.starling.webrtc.DataChannel;
import dev.starling.webrtc.PeerConnection;
import dev.starling.webrtc.WebRtc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example31 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (World world = SimulatedWorld.seeded(1)) {
            WebRtc left = WebRtc.open(world.peer(options -> {}), options -> {});
            WebRtc right = WebRtc.open(world.peer(options -> {}), options -> {});

            PeerConnection caller = left.offer();
            PeerConnection callee = right.answer(caller.localDescription());
            caller.acceptAnswer(callee.localDescription());

            caller.open("positions", ChannelOptions.UNRELIABLE).send("12,7");
            DataChannel channel = callee.accept(Duration.ofSeconds(10)).orElseThrow();
            System.out.println(channel.label() + ": " + channel.receive().orElseThrow().text());
        }
    }
}
