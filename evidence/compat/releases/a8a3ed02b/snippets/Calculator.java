// From docs/how-to/http-and-rpc.md
import dev.starling.peer.Peer;
import dev.starling.rpc.*;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import tools.jackson.databind.json.JsonMapper;

public class Calculator {
    public record Add(int a, int b) {}
    public record Sum(int value) {}

    static final RpcMethod<Add, Sum> ADD = RpcMethod.of("/add/1.0.0", json(Add.class), json(Sum.class));

    static <T> RpcCodec<T> json(Class<T> type) {
        return RpcCodec.of(JsonMapper.shared()::writeValueAsBytes, bytes -> JsonMapper.shared().readValue(bytes, type));
    }

    public static void main(String[] arguments) {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            Peer server = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
            ADD.serve(server, caller -> true, (add, call) -> {
                if (add.a() < 0) throw new RpcException("negative", "a must not be negative");
                return new Sum(add.a() + add.b());
            });

            Peer client = world.peer(options -> options.bootstrap(server.addresses().getFirst().toString()));
            System.out.println(ADD.call(client, server.peerId(), new Add(1, 2), Duration.ofSeconds(2)));
            try {
                ADD.call(client, server.peerId(), new Add(-1, 2), Duration.ofSeconds(2));
            } catch (RpcException e) {
                System.out.println(e.code() + ": " + e.getMessage());
            }
        }
    }
}
