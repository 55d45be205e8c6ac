// From docs/how-to/shutdown-and-cancellation.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcMethod;
import dev.starling.sim.SimulatedWorld;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example21 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (SimulatedWorld world = SimulatedWorld.seeded(2)) {
            var search = RpcMethod.of("/search/1.0.0", RpcCodec.text(), RpcCodec.text());
            Peer server = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
            Pending<Boolean> stopped = world.pending();
            search.serve(server, caller -> true, (query, call) -> {
                call.interruptOnCancel();
                try {
                    world.sleep(Duration.ofHours(1));
                    return "found";
                } finally {
                    stopped.complete(call.isCancelled());
                }
            });

            Peer client = world.peer(options -> {});
            var future = search.callAsync(client, server.addresses().getFirst(), "needle", Duration.ofHours(2)).toCompletableFuture();
            world.sleep(Duration.ofSeconds(5));
            future.cancel(true);

            assertThat(stopped.await(Duration.ofSeconds(1))).contains(true);
        }
    }
}
