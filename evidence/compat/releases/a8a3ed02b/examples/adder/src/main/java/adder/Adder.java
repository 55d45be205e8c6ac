package adder;

import dev.starling.encoding.Multiaddr;
import dev.starling.http.PeerHttpClient;
import dev.starling.http.PeerHttpRequest;
import dev.starling.http.PeerHttpResponse;
import dev.starling.http.PeerHttpServer;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcException;
import dev.starling.rpc.RpcMethod;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.databind.json.JsonMapper;

/**
 * A remote procedure with JSON messages, and an HTTP resource that counts its calls.
 *
 * <pre>
 * java -jar target/adder.jar serve /ip4/127.0.0.1/tcp/4001
 * java -jar target/adder.jar add /ip4/127.0.0.1/tcp/4001 1 2
 * java -jar target/adder.jar get multiaddr:/ip4/127.0.0.1/tcp/4001/http-path/calls
 * </pre>
 */
public final class Adder {
    record Add(int a, int b) {}

    record Sum(long value) {}

    private static final RpcMethod<Add, Sum> ADD = RpcMethod.of("/add/1.0.0", json(Add.class), json(Sum.class));

    private Adder() {}

    private static <T> RpcCodec<T> json(Class<T> type) {
        JsonMapper mapper = JsonMapper.shared();
        return RpcCodec.of(mapper::writeValueAsBytes, bytes -> mapper.readValue(bytes, type));
    }

    /** Serves until the process is stopped, or sends one request. */
    public static void main(String[] arguments) {
        try (World world = RealWorld.open()) {
            if (arguments.length == 2 && arguments[0].equals("serve")) {
                serve(world.peer(options -> options.srp(false).listen(arguments[1])));
                world.awaitClose();
            } else if (arguments.length == 4 && arguments[0].equals("add")) {
                Peer peer = world.peer(options -> options.srp(false));
                Add request = new Add(Integer.parseInt(arguments[2]), Integer.parseInt(arguments[3]));
                Sum sum = ADD.call(peer, Multiaddr.parse(arguments[1]), request, Duration.ofSeconds(30));
                System.out.println(sum.value());
            } else if (arguments.length == 2 && arguments[0].equals("get")) {
                get(world.peer(options -> options.srp(false)), arguments[1]);
            } else {
                System.err.println("usage: adder serve ADDRESS | adder add ADDRESS A B | adder get URI");
                System.exit(2);
            }
        } catch (PeerException | RpcException | IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private static void serve(Peer peer) {
        AtomicLong calls = new AtomicLong();
        ADD.serve(peer, caller -> true, (add, call) -> {
            if (add.a() < 0) {
                throw new RpcException("negative", "a must not be negative, but is " + add.a());
            }
            calls.incrementAndGet();
            return new Sum((long) add.a() + add.b());
        });
        PeerHttpServer.start(peer, caller -> true).route("/calls", exchange -> exchange.respond(200, calls.toString()));
        peer.addresses().forEach(System.out::println);
    }

    private static void get(Peer peer, String uri) {
        try (PeerHttpResponse response = PeerHttpClient.on(peer).send(PeerHttpRequest.to(uri))) {
            if (response.status() != 200) {
                throw new IllegalArgumentException(uri + " returned the status " + response.status());
            }
            System.out.println(response.text());
        }
    }
}
