package dev.starling.internal.webrtc.datachannel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.webrtc.dtls.DtlsCertificate;
import dev.starling.internal.webrtc.dtls.Fingerprint;
import dev.starling.internal.webrtc.sctp.SctpConfig;
import dev.starling.testing.TestEnv;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** Two sessions on a virtual clock, joined by a link that loses, delays, reorders and duplicates datagrams. */
final class LossyPair {
    static final long MS = 1_000_000L;
    private static final DtlsCertificate CLIENT = DtlsCertificate.generate(new SplittableRandom(1));
    private static final DtlsCertificate SERVER = DtlsCertificate.generate(new SplittableRandom(2));

    private record Flight(long atNs, long number, Side to, byte[] datagram) {}

    final class Side implements Session.Wire, Session.Listener {
        final Session session;
        final List<Channel> accepted = new ArrayList<>();
        final List<Channel> closed = new ArrayList<>();
        final Map<String, List<Bytes>> messages = new TreeMap<>();
        final Map<String, Integer> counts = new TreeMap<>();
        boolean connected;
        String end = "";
        String reason = "";
        long dequeuedBytes;

        Side(boolean client, Fingerprint trusted) {
            session = new Session(client, client ? CLIENT : SERVER, List.of(trusted), SctpConfig.DEFAULT, this, this);
        }

        List<Bytes> on(String label) {
            return messages.computeIfAbsent(label, any -> new ArrayList<>());
        }

        void send(Channel channel, byte[] message) {
            assertThat(session.send(channel, message, false, nowNs)).isTrue();
        }

        @Override
        public void transmit(byte[] datagram) {
            assertThat(datagram.length).isLessThanOrEqualTo(1225);
            traceHash = 31 * traceHash + nowNs + Arrays.hashCode(datagram);
            datagrams++;
            for (int copies = random.nextDouble() < duplication ? 2 : 1; copies > 0; copies--) {
                if (random.nextDouble() >= loss) {
                    long atNs = nowNs + delayNs + random.nextLong(jitterNs + 1);
                    link.add(new Flight(atNs, flights++, this == client ? server : client, datagram.clone()));
                }
            }
        }

        @Override
        public void count(String name) {
            counts.merge(name, 1, Integer::sum);
        }

        @Override
        public void connected(Fingerprint remote) {
            connected = true;
        }

        @Override
        public void opened(Channel channel) {
            accepted.add(channel);
        }

        @Override
        public void received(Channel channel, byte[] message, boolean text) {
            on(channel.label()).add(Bytes.wrap(message));
        }

        @Override
        public void dequeued(Channel channel, int bytes) {
            dequeuedBytes += bytes;
        }

        @Override
        public void closed(Channel channel) {
            closed.add(channel);
        }

        @Override
        public void ended(String code, String why) {
            end = code;
            reason = why;
        }
    }

    final RandomGenerator random;
    final Side client;
    final Side server;
    double loss;
    double duplication;
    long delayNs = 10 * MS;
    long jitterNs;
    long nowNs;
    long traceHash;
    long datagrams;

    private final PriorityQueue<Flight> link =
            new PriorityQueue<>(Comparator.comparingLong(Flight::atNs).thenComparingLong(Flight::number));
    private long flights;

    LossyPair(long seed) {
        this(seed, SERVER.fingerprint(), CLIENT.fingerprint());
    }

    LossyPair(long seed, Fingerprint trustedByClient, Fingerprint trustedByServer) {
        random = new SplittableRandom(seed);
        client = new Side(true, trustedByClient);
        server = new Side(false, trustedByServer);
    }

    static Fingerprint fingerprint(boolean ofClient) {
        return (ofClient ? CLIENT : SERVER).fingerprint();
    }

    Env<Object> env() {
        return new TestEnv<>(nowNs, any -> {}, random);
    }

    LossyPair connect() {
        client.session.start(env());
        await(() -> client.connected && server.connected);
        return this;
    }

    void await(BooleanSupplier done) {
        assertThat(runUntil(done, 120_000 * MS))
                .as("client %s %s, server %s %s", client.reason, client.counts, server.reason, server.counts)
                .isTrue();
    }

    void run(long ns) {
        runUntil(() -> false, ns);
    }

    boolean runUntil(BooleanSupplier done, long timeoutNs) {
        long endNs = nowNs + timeoutNs;
        client.session.flush(env());
        server.session.flush(env());
        while (!done.getAsBoolean()) {
            long arrivalNs = link.isEmpty() ? Env.NEVER : link.peek().atNs();
            Side due = client.session.deadlineNs() <= server.session.deadlineNs() ? client : server;
            long nextNs = Math.min(arrivalNs, due.session.deadlineNs());
            if (nextNs > endNs) {
                nowNs = endNs;
                return false;
            }
            nowNs = Math.max(nowNs, nextNs);
            if (nextNs == arrivalNs) {
                Flight flight = link.remove();
                flight.to().session.receive(flight.datagram(), env());
            } else {
                due.session.flush(env());
                assertThat(due.session.deadlineNs()).isGreaterThan(nowNs);
            }
        }
        return true;
    }

    /** Returns random bytes that start with a number. */
    byte[] message(int number, int length) {
        byte[] message = new byte[Math.max(4, length)];
        random.nextBytes(message);
        return ByteBuffer.wrap(message).putInt(number).array();
    }
}
