package kitchen;

import dev.starling.http.PeerHttpServer;
import dev.starling.net.RealWorld;
import dev.starling.net.StateFolder;
import dev.starling.peer.Peer;
import dev.starling.peer.Subscription;
import dev.starling.peer.World;
import dev.starling.rpc.RpcCall;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcException;
import dev.starling.rpc.RpcMethod;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextClosedEvent;

/** A Spring Boot service that takes orders from other peers, and finishes the open ones on SIGTERM. */
@SpringBootApplication
@EnableConfigurationProperties(Kitchen.Settings.class)
public class Kitchen {
    private static final Logger LOG = LoggerFactory.getLogger(Kitchen.class);

    private static final RpcMethod<String, String> ORDER =
            RpcMethod.of("/kitchen/order/1.0.0", RpcCodec.text(), RpcCodec.text());

    private static final Map<String, Duration> MENU = new TreeMap<>(Map.of(
            "tea", Duration.ofMillis(100),
            "toast", Duration.ofMillis(200),
            "soup", Duration.ofSeconds(3),
            "roast", Duration.ofHours(2)));

    @ConfigurationProperties("peer")
    record Settings(List<String> listen, String state, Duration drainTimeout) {}

    public static void main(String[] arguments) {
        SpringApplication.run(Kitchen.class, arguments);
    }

    /** The folder keeps the peer id from one run to the next. Spring closes each bean after those that depend on it. */
    @Bean
    StateFolder folder(Settings settings) {
        return StateFolder.open(Path.of(settings.state()));
    }

    @Bean
    World world() {
        return RealWorld.open();
    }

    @Bean
    Peer peer(World world, StateFolder folder, Settings settings) {
        return world.peer(folder.identity(), options -> {
            options.store(folder.store());
            settings.listen().forEach(options::listen);
        });
    }

    @Bean
    Subscription orders(Peer peer) {
        return ORDER.serve(peer, caller -> true, Kitchen::cook);
    }

    private static String cook(String dish, RpcCall call) throws InterruptedException {
        Duration time = MENU.get(dish);
        if (time == null) {
            throw new RpcException("not-on-menu", "choose one of " + MENU.keySet());
        }
        call.interruptOnCancel();
        call.onCancel(() -> LOG.info("the {} was cancelled", dish));
        LOG.info("cooking {} for {}", dish, call.caller());
        Thread.sleep(time);
        return "one " + dish;
    }

    @Bean
    PeerHttpServer http(Peer peer) {
        return PeerHttpServer.start(peer, caller -> true)
                .route("/menu", exchange -> exchange.respond(200, String.join(", ", MENU.keySet())));
    }

    @Bean
    ApplicationListener<ApplicationReadyEvent> announce(Peer peer) {
        return ready -> LOG.info("open at {}", peer.addresses());
    }

    /** This event precedes the destruction of beans, so the running handlers can still use them. */
    @Bean
    ApplicationListener<ContextClosedEvent> drain(World world, Settings settings) {
        return closing -> LOG.info("drained: {}", world.drain(settings.drainTimeout()));
    }
}
