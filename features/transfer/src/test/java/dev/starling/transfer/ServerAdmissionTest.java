package dev.starling.transfer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.AllowList;
import dev.starling.config.MailboxLimits;
import dev.starling.config.Refusal;
import dev.starling.config.ServicePolicy;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.DrainReport;
import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.TextServer;
import dev.starling.sim.SimulatedWorld;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The allow-lists and total limits of the transit relay and the mailbox server. */
class ServerAdmissionTest {
    private static final IpAddress INSIDE = IpAddress.parse("192.0.2.7");
    private static final IpAddress OUTSIDE = IpAddress.parse("198.51.100.7");
    private static final ServicePolicy RESTRICTED =
            ServicePolicy.OPEN.allowed(AllowList.parse(List.of("192.0.2.0/24")));

    private final SimulatedWorld world = SimulatedWorld.seeded(5);
    private final Peer server = world.peer(options -> options.srp(false));
    private final List<String> refusals = new ArrayList<>();

    @AfterEach
    void close() {
        world.close();
    }

    private void settle() {
        world.run(Duration.ofSeconds(1));
    }

    private final class TransitClient implements LinkHandler {
        Link link;
        long received;
        boolean finished;
        boolean closed;

        TransitClient(TransitRelay relay, String token) {
            ProtocolHost.of(world.peer(options -> options.srp(false)))
                    .dialRaw(
                            relay.addresses().getFirst(),
                            connected -> {
                                link = connected;
                                send(("please relay " + token.repeat(64 / token.length()) + "\n").getBytes(US_ASCII));
                                return this;
                            },
                            (code, reason) -> closed = true);
            settle();
        }

        void send(byte[] data) {
            link.loop().execute(() -> {
                link.write(ByteBuffer.wrap(data));
                link.flush();
            });
        }

        @Override
        public void received(ByteBuffer data) {
            received += data.remaining();
            data.position(data.limit());
        }

        @Override
        public void pause() {}

        @Override
        public void sent(int count) {}

        @Override
        public void ended() {
            finished = true;
            closed = true;
        }

        @Override
        public void closed(String code, String reason) {
            closed = true;
        }
    }

    private TransitRelay transit(int connections, ServicePolicy policy) {
        TransitRelay relay = TransitRelay.on(
                server,
                Multiaddr.parse("/ip4/0.0.0.0/tcp/4001"),
                TransitRelay.Settings.DEFAULT
                        .connections(connections)
                        .bytesPerSecond(1 << 20)
                        .policy(policy));
        relay.onRefusal(refusal -> refusals.add(refusal.reason()));
        return relay;
    }

    @Test
    void a_draining_transit_relay_refuses_new_clients_carries_its_pairs_and_reports_the_unfinished_one() {
        TransitRelay relay = transit(10, ServicePolicy.OPEN);
        List<TransitClient> finishing = List.of(new TransitClient(relay, "a"), new TransitClient(relay, "a"));
        List<TransitClient> endless = List.of(new TransitClient(relay, "b"), new TransitClient(relay, "b"));
        Pending<DrainReport> drain = world.pending();
        world.spawn("drain", () -> drain.complete(server.drain(Duration.ofSeconds(10))));
        assertThat(new TransitClient(relay, "c").closed).isTrue();

        finishing.getFirst().send(new byte[1000]);
        finishing.forEach(client -> client.link.loop().execute(client.link::finish));
        assertThat(drain.await(Duration.ofMinutes(1)).orElseThrow())
                .hasToString("cut off 1 unfinished operation: transit (1)");
        assertThat(finishing.getLast().received).isGreaterThan(1000);
        settle();
        assertThat(endless).allMatch(client -> client.closed && !client.finished);
    }

    @Test
    void the_transit_relay_refuses_clients_beyond_its_limit_and_outside_a_new_allow_list() {
        TransitRelay relay = transit(2, ServicePolicy.OPEN);
        List<TransitClient> pair = List.of(new TransitClient(relay, "a"), new TransitClient(relay, "a"));
        assertThat(new TransitClient(relay, "b").closed).isTrue();
        assertThat(pair).noneMatch(client -> client.closed);

        relay.configure(TransitRelay.Settings.DEFAULT
                .connections(10)
                .bytesPerSecond(1 << 20)
                .policy(RESTRICTED));
        assertThat(new TransitClient(relay, "b").closed).isTrue();

        assertThat(pair).allMatch(client -> client.closed);
        assertThat(refusals).containsExactly(Refusal.FULL, Refusal.REVOKED, Refusal.REVOKED, Refusal.NOT_ALLOWED);
        assertThat(relay.counters()).containsEntry("connections", 0L).containsEntry("pairs", 1L);
    }

    @Test
    void all_transit_pairs_share_the_total_rate() {
        TransitRelay relay = transit(10, ServicePolicy.OPEN.totalBytesPerSecond(50_000));
        List<TransitClient> receivers = List.of(new TransitClient(relay, "a"), new TransitClient(relay, "b"));
        List.of(new TransitClient(relay, "a"), new TransitClient(relay, "b"))
                .forEach(sender -> sender.send(new byte[500_000]));

        world.run(Duration.ofSeconds(10));
        assertThat(receivers.stream().mapToLong(client -> client.received).sum())
                .isBetween(450_000L, 700_000L);
        world.run(Duration.ofSeconds(12));
        assertThat(receivers).allMatch(client -> client.received == 500_000 + "ok\n".length());
    }

    private final class MailboxClient implements TextServer.ClientConnection {
        final List<String> messages = new ArrayList<>();
        final TextServer.ClientSession visit;
        boolean dismissed;

        MailboxClient(Mailboxes mailboxes, IpAddress address) {
            visit = mailboxes.accept(this, address);
            visit.received("{\"type\":\"bind\",\"appid\":\"test\",\"side\":\"a\"}");
            visit.received("{\"type\":\"allocate\"}");
            settle();
        }

        @Override
        public void send(String text) {
            messages.add(text);
        }

        @Override
        public void disconnect(String reason) {
            dismissed = true;
        }
    }

    private Mailboxes mailboxes() {
        Mailboxes mailboxes = Mailboxes.on(server, MailboxLimits.DEFAULT, "");
        mailboxes.onRefusal(refusal -> refusals.add(refusal.request() + " " + refusal.reason()));
        return mailboxes;
    }

    @Test
    void the_mailbox_server_applies_a_new_allow_list_and_new_limits() {
        Mailboxes mailboxes = mailboxes();
        MailboxClient inside = new MailboxClient(mailboxes, INSIDE);
        MailboxClient outside = new MailboxClient(mailboxes, OUTSIDE);

        mailboxes.configure(
                MailboxLimits.DEFAULT
                        .mailboxes(2)
                        .mailboxBytes(1000)
                        .bytes(1000)
                        .idle(Duration.ofMinutes(1)),
                2,
                RESTRICTED);
        assertThat(new MailboxClient(mailboxes, OUTSIDE).messages).isEmpty();
        assertThat(new MailboxClient(mailboxes, INSIDE).messages.getLast()).contains("this server is full");
        assertThat(new MailboxClient(mailboxes, INSIDE).dismissed).isTrue();

        assertThat(outside.dismissed).isTrue();
        assertThat(inside.dismissed).isFalse();
        assertThat(refusals)
                .containsExactly("connection revoked", "connection not-allowed", "message full", "connection full");
    }

    @Test
    void mailbox_messages_beyond_the_total_rate_delay_the_next_read() {
        Mailboxes mailboxes = mailboxes();
        mailboxes.configure(MailboxLimits.DEFAULT, 10, ServicePolicy.OPEN.totalBytesPerSecond(1000));
        TextServer.ClientSession client = new MailboxClient(mailboxes, INSIDE).visit;
        TextServer.ClientSession other = new MailboxClient(mailboxes, OUTSIDE).visit;
        assertThat(client.throttleDelay(1000)).isZero();
        assertThat(client.throttleDelay(3000)).isEqualTo(Duration.ofSeconds(3));
        assertThat(other.throttleDelay(100)).isEqualTo(Duration.ofMillis(200));

        mailboxes.configure(MailboxLimits.DEFAULT, 10, ServicePolicy.OPEN.totalBytesPerSecond(1_000_000));
        assertThat(client.throttleDelay(1000)).isEqualTo(Duration.ofMillis(1));
    }

    @Test
    void the_transit_relay_passes_a_reset_on_as_a_reset() {
        TransitRelay relay = transit(2, ServicePolicy.OPEN);
        TransitClient one = new TransitClient(relay, "a");
        TransitClient other = new TransitClient(relay, "a");

        one.link.loop().execute(one.link::abort);
        world.run(Duration.ofSeconds(3));

        assertThat(other.closed).isTrue();
        assertThat(other.finished).isFalse();
    }

    @Test
    void data_that_waits_for_the_rate_limit_is_delivered_before_a_reset() {
        TransitRelay relay = transit(2, ServicePolicy.OPEN.totalBytesPerSecond(10_000));
        TransitClient one = new TransitClient(relay, "a");
        TransitClient other = new TransitClient(relay, "a");
        one.send(new byte[1_000_000]);
        settle();
        long paced = other.received;

        one.link.loop().execute(one.link::abort);
        world.run(Duration.ofSeconds(3));

        assertThat(paced).isLessThan(25_000);
        assertThat(other.received).isGreaterThan(paced + 5_000);
        assertThat(other.closed).isTrue();
        assertThat(other.finished).isFalse();
    }

    /** Stalls a new pair's receiver until the relay has stopped or forwarded {@code bytesMax}, and returns how much it had forwarded. */
    private long stallAndResume(TransitRelay relay, String token, long bytesMax) {
        int bytes = 3_000_000;
        TransitClient sender = new TransitClient(relay, token);
        TransitClient receiver = new TransitClient(relay, token);
        long handshake = receiver.received;
        long start = relay.counters().getOrDefault("bytes", 0L);
        receiver.link.loop().execute(() -> receiver.link.reading(false));
        sender.send(new byte[bytes]);
        long forwarded = 0;
        for (long before = -1; forwarded > before && forwarded < bytesMax; ) {
            before = forwarded;
            settle();
            forwarded = relay.counters().getOrDefault("bytes", 0L) - start;
        }
        receiver.link.loop().execute(() -> receiver.link.reading(true));
        world.run(Duration.ofMinutes(5));
        assertThat(receiver.received - handshake).isEqualTo(bytes);
        return forwarded;
    }

    @Test
    void a_stalled_receiver_stops_a_throttled_sender_and_loses_nothing_when_it_resumes() {
        TransitRelay relay = transit(4, ServicePolicy.OPEN.totalBytesPerSecond(10_000));

        long capacity = stallAndResume(relay, "a", Long.MAX_VALUE);
        assertThat(capacity).isLessThan(2_500_000);
        // This receiver resumes while a part of the relay's last read still waits for the rate limit.
        stallAndResume(relay, "b", capacity - 40_000);
    }

    @Test
    void the_transit_relay_delivers_accepted_data_to_a_slow_reader_before_the_reset() {
        TransitRelay relay = transit(2, ServicePolicy.OPEN);
        TransitClient one = new TransitClient(relay, "a");
        TransitClient other = new TransitClient(relay, "a");
        long handshake = other.received;
        other.link.loop().execute(() -> other.link.reading(false));
        one.send(new byte[1_000_000]);
        world.run(Duration.ofSeconds(5));
        one.link.loop().execute(one.link::abort);
        world.run(Duration.ofSeconds(10));
        other.link.loop().execute(() -> other.link.reading(true));
        world.run(Duration.ofSeconds(40));

        assertThat(other.received - handshake).isEqualTo(1_000_000);
        assertThat(other.closed).isTrue();
        assertThat(other.finished).isFalse();
    }

    @Test
    void a_reset_just_after_a_write_reaches_the_partner_within_two_seconds() {
        TransitRelay relay = transit(10, ServicePolicy.OPEN.totalBytesPerSecond(2_000));
        TransitClient receiver = new TransitClient(relay, "a");
        TransitClient sender = new TransitClient(relay, "a");
        sender.send(new byte[1_000]);
        world.run(Duration.ofMillis(100));
        sender.link.loop().execute(sender.link::abort);

        world.run(Duration.ofSeconds(2));
        assertThat(receiver.closed).isTrue();
        assertThat(receiver.received).isEqualTo(1_000 + "ok\n".length());
    }

    @Test
    void a_client_that_fails_after_a_half_close_does_not_leave_its_partner_stalled() {
        TransitRelay relay = transit(10, ServicePolicy.OPEN);
        TransitClient sender = new TransitClient(relay, "a");
        TransitClient failing = new TransitClient(relay, "a");
        failing.link.loop().execute(failing.link::finish);
        settle();
        failing.link.loop().execute(failing.link::abort);
        sender.closed = false;
        sender.send(new byte[3 << 20]);

        world.run(Duration.ofSeconds(5));
        assertThat(sender.closed).isTrue();
        assertThat(relay.counters()).containsEntry("connections", 0L);
    }

    @Test
    @Tag("large")
    void three_hundred_senders_under_a_total_rate_all_advance_in_every_two_seconds_and_keep_the_rate() {
        int rate = 100_000;
        TransitRelay relay = transit(600, ServicePolicy.OPEN.totalBytesPerSecond(rate));
        List<TransitClient> receivers = new ArrayList<>();
        List<TransitClient> senders = new ArrayList<>();
        for (int pair = 0; pair < 300; pair++) {
            receivers.add(new TransitClient(relay, "%04x".formatted(pair)));
            senders.add(new TransitClient(relay, "%04x".formatted(pair)));
        }
        senders.forEach(sender -> sender.send(new byte[120_000]));
        world.run(Duration.ofSeconds(2));

        for (int period = 0; period < 4; period++) {
            receivers.forEach(receiver -> receiver.received = 0);
            world.run(Duration.ofSeconds(2));
            assertThat(receivers).allMatch(receiver -> receiver.received > 0);
            assertThat(receivers.stream()
                            .mapToLong(receiver -> receiver.received)
                            .sum())
                    .isBetween(3L * rate / 2, 5L * rate / 2);
        }
        relay.close();
    }

    @Test
    void the_waiting_data_of_a_failed_sender_does_not_stall_another_pair() {
        TransitRelay relay = transit(10, ServicePolicy.OPEN.totalBytesPerSecond(2_000));
        TransitClient abandoned = new TransitClient(relay, "a");
        TransitClient failing = new TransitClient(relay, "a");
        TransitClient receiver = new TransitClient(relay, "b");
        TransitClient sender = new TransitClient(relay, "b");
        failing.send(new byte[60_000]);
        settle();
        failing.link.loop().execute(failing.link::abort);
        settle();

        sender.send(new byte[5_000]);
        world.run(Duration.ofSeconds(7));
        assertThat(receiver.received).isEqualTo(5_000 + "ok\n".length());
        relay.close();
        settle();
        assertThat(abandoned.closed).isTrue();
    }
}
