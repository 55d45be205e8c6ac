package dev.starling.internal.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.HostCertificates;
import dev.starling.internal.core.crypto.ProofVerifier;
import dev.starling.internal.libp2p.security.handshake.HandshakeSetup;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** An endpoint in a {@link Network}. */
final class Node implements QuicEndpoint.Driver {
    static final Identity CLIENT = Identity.generate(new SplittableRandom(1));
    static final Identity SERVER = Identity.generate(new SplittableRandom(2));

    private static final HostCertificates CLIENT_CERTIFICATES =
            HostCertificates.make(CLIENT, new SplittableRandom(3), 0);
    private static final HostCertificates SERVER_CERTIFICATES =
            HostCertificates.make(SERVER, new SplittableRandom(4), 0);

    final Map<QuicCounter, Integer> counters = new EnumMap<>(QuicCounter.class);
    Endpoint address;
    QuicEndpoint endpoint;

    /** The connection that was dialed or accepted last. */
    QuicConnection connection;

    Consumer<QuicConnection> application = changed -> {};
    long linkFreeNs;
    long releaseNs;
    Qlog.Sink qlog;
    Consumer<String> keyLog;

    /** The source address that the endpoint has asked for with each batch. */
    final Set<Optional<IpAddress>> sources = new HashSet<>();

    private final Network network;
    private final boolean client;
    private final QuicConfig config;
    private final Set<QuicConnection> accepted = new HashSet<>();

    Node(Network network, boolean client, QuicConfig config) {
        this.network = network;
        this.client = client;
        this.config = config;
        address = Endpoint.parse(client ? "192.0.2.1:5000" : "198.51.100.1:4001");
        restart();
    }

    static HandshakeSetup setup(boolean client, Optional<PeerId> expected) {
        return new HandshakeSetup(
                client ? CLIENT_CERTIFICATES : SERVER_CERTIFICATES,
                ProofVerifier.EACH_TIME,
                client,
                expected,
                List.of());
    }

    void restart() {
        restart(128 << 20);
    }

    void restart(long budgetBytes) {
        endpoint = new QuicEndpoint(
                config, new MemoryBudget(budgetBytes), Bytes.utf8("reset key " + client), this, network.random);
        endpoint.listen(client ? null : setup(false, Optional.empty()));
    }

    /** Delivers a datagram from the middle of a buffer, as receive offload does. */
    void receive(Endpoint from, byte[] datagram) {
        byte[] buffer = new byte[datagram.length + 6];
        System.arraycopy(datagram, 0, buffer, 3, datagram.length);
        endpoint.receive(from, address.ip(), buffer, 3, datagram.length, network.env());
    }

    void assertClosed(Closure.Cause cause, long code) {
        assertThat(connection.closure())
                .extracting(Closure::cause, Closure::code)
                .containsExactly(cause, code);
    }

    void assertEmpty() {
        assertThat(endpoint.connections()).isEmpty();
        assertThat(endpoint.routes.size()).isZero();
        assertThat(endpoint.budget.sendPool.usedBytes()).isZero();
        assertThat(endpoint.budget.receivePool.usedBytes()).isZero();
        assertThat(endpoint.deadlineNs()).isEqualTo(Env.NEVER);
    }

    @Override
    public IpAddress sourceFor(Endpoint to) {
        return address.ip();
    }

    @Override
    public Qlog.Sink qlog(Bytes originalId, boolean isClient) {
        return qlog;
    }

    @Override
    public Consumer<String> keyLog() {
        return keyLog;
    }

    @Override
    public void send(IpAddress from, Endpoint to, byte[] batch, int length, int segmentBytes) {
        sources.add(Optional.ofNullable(from));
        if (Math.ceilDiv(length, segmentBytes) <= network.batchDatagramsMax) {
            send(to, batch, length, segmentBytes);
        }
    }

    @Override
    public void send(Endpoint to, byte[] batch, int length, int segmentBytes) {
        for (int at = 0; at < length; at += segmentBytes) {
            network.send(
                    this,
                    new Network.Datagram(
                            address, to, Arrays.copyOfRange(batch, at, Math.min(length, at + segmentBytes))));
        }
    }

    @Override
    public void changed(QuicConnection changed) {
        if (!client && accepted.add(changed)) {
            connection = changed;
        }
        application.accept(changed);
    }

    @Override
    public void count(QuicCounter counter) {
        counters.merge(counter, 1, Integer::sum);
    }

    @Override
    public String toString() {
        return counters + (connection == null ? "" : " " + connection.closure() + " " + connection.statistics());
    }
}
