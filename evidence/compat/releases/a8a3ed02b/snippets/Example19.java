// From docs/how-to/shutdown-and-cancellation.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.DrainReport;
import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcMethod;
import dev.starling.sim.SimulatedWorld;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example19 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            var work = RpcMethod.of("/report/1.0.0", RpcCodec.text(), RpcCodec.text());
            Peer server = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
            work.serve(server, caller -> true, (seconds, call) -> {
                world.sleep(Duration.ofSeconds(Integer.parseInt(seconds)));
                return "done";
            });
            Peer client = world.peer(options -> {});
            var address = server.addresses().getFirst();
            Pending<String> quick = work.callAsync(client, address, "3", Duration.ofMinutes(1));
            work.callAsync(client, address, "50", Duration.ofMinutes(1));
            world.sleep(Duration.ofSeconds(2));

            DrainReport report = server.drain(Duration.ofSeconds(10));

            assertThat(quick.await(Duration.ZERO)).contains("done");
            assertThat(report).hasToString("cut off 1 unfinished operation: /report/1.0.0 (1)");
        }
    }
}
