package dev.starling.internal.quic;

import static dev.starling.internal.core.util.Nanos.MINUTE;
import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.testing.TestEnv;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** A client and a server on a faulty path, in virtual time. */
final class Network {
    record Datagram(Endpoint from, Endpoint to, byte[] bytes) {}

    private record Arrival(long timeNs, long order, Datagram datagram) {}

    final RandomGenerator random;
    final Node client;
    final Node server;
    long nowNs = SECOND;
    long traceHash;

    long delayNs = 10 * MS;
    long jitterNs;
    long bytesPerSecond = 12_500_000;
    long queueNs = 80 * MS;
    int mtu = 1500;
    double loss;
    double duplication;
    double corruption;

    /** A batch with more datagrams vanishes, as on a device with faulty offload. */
    int batchDatagramsMax = Integer.MAX_VALUE;

    /** The link holds packets back for a random time up to this, and then delivers them together. */
    long holdNs;

    /** This share of the packets arrives {@link #lateNs} after the others. */
    double late;

    long lateNs;

    /** Sees each datagram that is sent, and drops it by returning false. */
    Predicate<Datagram> filter = datagram -> true;

    private final PriorityQueue<Arrival> arrivals =
            new PriorityQueue<>(Comparator.comparingLong(Arrival::timeNs).thenComparingLong(Arrival::order));
    private long order;

    Network() {
        this(new QuicConfig());
    }

    Network(QuicConfig config) {
        this(new SplittableRandom(1), config, config);
    }

    Network(RandomGenerator random, QuicConfig clientConfig, QuicConfig serverConfig) {
        this.random = random;
        client = new Node(this, true, clientConfig);
        server = new Node(this, false, serverConfig);
    }

    Network serverBudget(long bytes) {
        server.restart(bytes);
        return this;
    }

    Env<?> env() {
        return new TestEnv<>(nowNs, none -> {}, random);
    }

    QuicConnection dial() {
        client.connection =
                client.endpoint.connect(server.address, Node.setup(true, Optional.of(Node.SERVER.peerId())), env());
        return client.connection;
    }

    /** Completes a handshake, and waits until the connection is quiet. */
    Network connect() {
        QuicConnection connection = dial();
        runUntil(connection.handshake::isConfirmed);
        run(10 * delayNs + 50 * MS);
        return this;
    }

    /** Drops all further datagrams, and returns the list that collects them. */
    List<Datagram> intercept() {
        List<Datagram> captured = new ArrayList<>();
        filter = datagram -> !captured.add(datagram);
        return captured;
    }

    void restore() {
        filter = datagram -> true;
    }

    void send(Node sender, Datagram datagram) {
        byte[] bytes = datagram.bytes;
        traceHash = 31 * traceHash + nowNs + Arrays.hashCode(bytes);
        if (!filter.test(datagram)
                || bytes.length > mtu
                || random.nextDouble() < loss
                || sender.linkFreeNs - nowNs > queueNs) {
            return;
        }
        sender.linkFreeNs = Math.max(nowNs, sender.linkFreeNs) + (bytes.length + 28) * SECOND / bytesPerSecond;
        if (random.nextDouble() < corruption) {
            bytes[random.nextInt(Math.min(bytes.length, 60))] ^= (byte) random.nextInt(2, 256);
        }
        long dueNs = sender.linkFreeNs + delayNs;
        if (holdNs > 0) {
            sender.releaseNs = dueNs > sender.releaseNs ? dueNs + random.nextLong(holdNs) : sender.releaseNs;
            dueNs = sender.releaseNs;
        }
        dueNs += late > 0 && random.nextDouble() < late ? lateNs : 0;
        do {
            arrivals.add(new Arrival(dueNs + random.nextLong(jitterNs + 1), order++, datagram));
        } while (random.nextDouble() < duplication);
    }

    void run(long durationNs) {
        advance(nowNs + durationNs, () -> false);
    }

    /** Returns the time that the condition has needed. */
    long runUntil(BooleanSupplier condition) {
        long startNs = nowNs;
        advance(nowNs + 10 * MINUTE, condition);
        assertThat(condition.getAsBoolean())
                .as("the awaited condition, with %s and %s", client, server)
                .isTrue();
        return nowNs - startNs;
    }

    private void advance(long endNs, BooleanSupplier condition) {
        for (int spins = 0; !condition.getAsBoolean(); spins++) {
            long nextNs = Math.min(client.endpoint.deadlineNs(), server.endpoint.deadlineNs());
            nextNs = Math.min(nextNs, arrivals.isEmpty() ? Env.NEVER : arrivals.peek().timeNs);
            if (nextNs > nowNs) {
                spins = 0;
                nowNs = Math.min(nextNs, endNs);
            }
            if (nextNs > endNs) {
                return;
            }
            if (spins > 1000) {
                throw new AssertionError("an endpoint's deadline stays in the past");
            }
            while (!arrivals.isEmpty() && arrivals.peek().timeNs <= nowNs) {
                deliver(arrivals.remove().datagram);
            }
            client.endpoint.poll(env());
            server.endpoint.poll(env());
        }
    }

    void deliver(Datagram datagram) {
        for (Node node : List.of(client, server)) {
            if (node.address.equals(datagram.to)) {
                node.receive(datagram.from, datagram.bytes);
            }
        }
    }
}
