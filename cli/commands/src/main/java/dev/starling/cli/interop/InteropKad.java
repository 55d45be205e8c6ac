package dev.starling.cli.interop;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.dht.DhtOptions.Mode;
import dev.starling.encoding.Multiaddr;
import dev.starling.libp2p.Validator;
import dev.starling.peer.PeerException;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The Kademlia test of libp2p's interoperability suite. One program bootstraps the DHT, one provides a key and stores a
 * value, and one looks up both.
 */
final class InteropKad {
    private static final String GREETING = "hello from ";

    /** The roles of the three programs. */
    enum Role {
        BOOTSTRAP,
        PROVIDER,
        QUERIER;

        /**
         * Reads the variable {@code ROLE}.
         *
         * @throws CommandFailed if its value is unknown
         */
        static Role of(Map<String, String> environment) {
            String role = environment.getOrDefault("ROLE", "").strip();
            for (Role known : values()) {
                if (known.name().toLowerCase(Locale.ROOT).equals(role)) {
                    return known;
                }
            }
            throw new CommandFailed("ROLE is \"" + role + "\"; expected bootstrap, provider or querier");
        }
    }

    private final Role role;
    private final InteropSettings settings;
    private final HostSession session;
    private final HostSettings host;
    private final Console console;

    InteropKad(Role role, InteropSettings settings, HostSession session, HostSettings host, Console console) {
        this.role = role;
        this.settings = settings;
        this.session = session;
        this.host = host;
        this.console = console;
    }

    int run() {
        InteropRedis bootstrapKey = new InteropRedis(settings, settings.testKey() + "_bootstrap_addr");
        InteropRedis done = new InteropRedis(settings, settings.testKey() + "_provider_done");
        Dht dht = Dht.on(
                session.peer(),
                DhtOptions.anyLocalDht()
                        .mode(role == Role.QUERIER ? Mode.CLIENT : Mode.SERVER)
                        .validator("example", new AcceptAllValidator()));
        if (role == Role.BOOTSTRAP) {
            String address =
                    InteropCommand.published(session.peer().addresses()).toString();
            console.note("listens at " + address);
            publish(bootstrapKey, address);
            session.stop().await();
        }
        Multiaddr first = InteropCommand.address(session.await("redis", bootstrapKey::get));
        if (role == Role.QUERIER) {
            session.await("redis", done::get);
        }
        session.connect(first, host);
        session.await("join", () -> dht.awaitRoutingTableSize(1, settings.timeout()));
        if (role == Role.QUERIER) {
            return query(dht);
        }
        int holders = session.await(
                        "provide", () -> dht.startProviding(provided()).await(settings.timeout()))
                .size();
        Bytes greeting = Bytes.utf8(GREETING + "starling");
        session.await("put", () -> dht.putValue(value(), greeting).await(settings.timeout()));
        console.note("nodes that store the provider record: " + holders);
        publish(done, "done");
        session.stop().await();
        return ExitCode.DONE;
    }

    private void publish(InteropRedis redis, String value) {
        session.await("redis", () -> {
            redis.set(value);
            return true;
        });
    }

    private Bytes provided() {
        return Bytes.utf8("interop-test-key-" + settings.testKey());
    }

    private Bytes value() {
        return Bytes.utf8("/example/data/" + settings.testKey());
    }

    private int query(Dht dht) {
        try {
            int providers = session.await(
                            "find", () -> dht.findProviders(provided(), 1).await(settings.timeout()))
                    .size();
            String value = session.await("get", () -> dht.getValue(value()).await(settings.timeout()))
                    .text();
            console.note(providers + " provides it; the value is \"" + value + '"');
            return value.contains(GREETING)
                    ? printStatus("pass", List.of())
                    : printStatus("fail", List.of("the value is " + value));
        } catch (PeerException e) {
            return printStatus("fail", List.of(String.valueOf(e.getMessage())));
        }
    }

    private int printStatus(String status, List<String> errors) {
        console.result(() -> new KadDhtEvent(status, errors), () -> {
            StringBuilder lines = new StringBuilder();
            errors.forEach(error -> lines.append("error: ").append(error).append('\n'));
            return lines + "status: " + status;
        });
        return errors.isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
    }

    /** Accepts every value of the test's namespace. */
    private static final class AcceptAllValidator implements Validator {
        @Override
        public void check(Bytes key, Bytes value, long epochMs) {}

        @Override
        public boolean isBetter(Bytes value, Bytes than) {
            return false;
        }
    }

    record KadDhtEvent(String status, List<String> errors) implements JsonEvent {}
}
