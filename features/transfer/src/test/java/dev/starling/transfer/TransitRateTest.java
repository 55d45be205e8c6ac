package dev.starling.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.MailboxLimits;
import dev.starling.config.ServicePolicy;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.sim.SimulatedWorld;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transfers through a transit relay whose rate limits are far below what one read from a socket returns. */
@Tag("large")
class TransitRateTest {
    private static final URI SERVER = URI.create("ws://mailbox.example:4000/v1");
    private static final int PORT = 4002;

    private final SimulatedWorld world = SimulatedWorld.seeded(5);

    @AfterEach
    void close() {
        world.close();
    }

    private Peer peer() {
        return world.peer(options -> options.srp(false));
    }

    private TransitRelay relay(long bytesPerSecond, long totalBytesPerSecond) {
        world.serve(SERVER, Mailboxes.on(peer(), MailboxLimits.DEFAULT, ""));
        return TransitRelay.on(
                peer(),
                Multiaddr.parse("/ip4/0.0.0.0/tcp/" + PORT),
                TransitRelay.Settings.DEFAULT
                        .connections(100)
                        .bytesPerSecond(bytesPerSecond)
                        .policy(ServicePolicy.OPEN.totalBytesPerSecond(totalBytesPerSecond)));
    }

    /** Starts a transfer, whose result says whether the file has arrived intact. */
    private Pending<Boolean> transfer(TransitRelay relay, int bytes) {
        TransitAddress place = new TransitAddress(
                relay.addresses().getFirst().endpoint().orElseThrow().ip().toString(), PORT);
        Consumer<TransferOptions> relayed =
                options -> options.server(SERVER).acceptDirectConnections(false).relay(Optional.of(place));
        Peer sender = peer();
        Peer receiver = peer();
        Pending<Boolean> intact = world.pending();
        world.spawn("a transfer", () -> {
            Film film = new Film(bytes);
            Disk disk = new Disk();
            try (OutgoingTransfer sending = Transfers.on(sender).sendFiles(film, relayed);
                    IncomingTransfer receiving = Transfers.on(receiver).receive(sending.code(), relayed)) {
                receiving.accept(disk);
                sending.await();
            }
            intact.complete(Arrays.equals(disk.bytes, film.bytes));
        });
        return intact;
    }

    private static long forwardedBytes(TransitRelay relay) {
        return relay.counters().getOrDefault("bytes", 0L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1 << 10, 4 << 10, 10 << 10})
    void a_low_rate_holds_in_every_second_and_the_transfer_is_never_interrupted(int rate) {
        TransitRelay relay = relay(rate, 0);
        Pending<Boolean> intact = transfer(relay, 200 * rate);

        world.run(Duration.ofSeconds(20));
        assertThat(forwardedBytes(relay)).isLessThan(23L * rate);
        for (int second = 0; second < 150; second++) {
            long before = forwardedBytes(relay);
            world.run(Duration.ofSeconds(1));
            assertThat(forwardedBytes(relay) - before).isBetween(rate * 3L / 4, rate * 5L / 4 + 100);
        }

        assertThat(intact.await(Duration.ofMinutes(1))).contains(true);
        assertThat(relay.counters()).containsEntry("pairs", 1L);
    }

    @Test
    void many_transfers_take_turns_under_a_total_rate_and_none_is_interrupted() {
        int total = 20 << 10;
        TransitRelay relay = relay(1 << 20, total);
        List<Pending<Boolean>> transfers =
                Stream.generate(() -> transfer(relay, 10 * total)).limit(20).toList();

        world.run(Duration.ofSeconds(100));
        assertThat(forwardedBytes(relay)).isBetween(90L * total, 103L * total);

        assertThat(transfers)
                .allSatisfy(intact ->
                        assertThat(intact.await(Duration.ofMinutes(3))).contains(true));
        assertThat(relay.counters()).containsEntry("pairs", 20L);
    }

    @Test
    void a_raised_rate_applies_at_once() {
        TransitRelay relay = relay(1 << 10, 0);
        Pending<Boolean> intact = transfer(relay, 1 << 20);
        world.run(Duration.ofSeconds(20));

        relay.configure(TransitRelay.Settings.DEFAULT.connections(100).bytesPerSecond(1 << 20));

        assertThat(intact.await(Duration.ofSeconds(5))).contains(true);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -1, Long.MAX_VALUE})
    void a_relay_without_a_limit_delays_nothing(long rate) {
        assertThat(transfer(relay(rate, 0), 4 << 20).await(Duration.ofSeconds(10)))
                .contains(true);
    }
}
