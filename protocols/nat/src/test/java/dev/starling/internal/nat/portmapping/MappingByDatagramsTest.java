package dev.starling.internal.nat.portmapping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The machine beside a router that speaks PCP, NAT-PMP, or neither. */
final class MappingByDatagramsTest {
    private static final PortMapping WEB = new PortMapping(PortMapping.Kind.TCP, 4001);
    private static final IpAddress OUTER = IpAddress.parse("198.51.100.1");
    private static final Duration SOON = Duration.ofSeconds(5);

    /** As the RFCs have it; what a test changes is a field. */
    private static final class Router implements Home.Router {
        boolean pcp = true;
        boolean natPmp = true;
        boolean refuses;
        int natPmpResult = 2;
        int leaseSeconds = 7200;
        long startedNs;
        int asked;
        final Map<PortMapping, Integer> mapped = new LinkedHashMap<>();

        private long epoch(long nowNs) {
            return (nowNs - startedNs) / 1_000_000_000L;
        }

        @Override
        public List<byte[]> datagram(int port, byte[] data, long nowNs) {
            if (port != NatPmpCodec.PORT) {
                return List.of();
            }
            if (data[0] == PcpCodec.VERSION) {
                return pcp
                        ? PcpCodec.decode(data).map(asked -> PcpCodec.encode(answer(asked, epoch(nowNs)))).stream()
                                .toList()
                        : natPmp
                                ? List.of(NatPmpCodec.encode(new NatPmpMessage.ErrorResponse(data[1], 1, epoch(nowNs))))
                                : List.of();
            }
            return natPmp
                    ? NatPmpCodec.decode(data).map(asked -> NatPmpCodec.encode(answer(asked, epoch(nowNs)))).stream()
                            .toList()
                    : List.of();
        }

        private int map(PortMapping mapping, int lease) {
            asked++;
            if (lease == 0) {
                mapped.remove(mapping);
                return 0;
            }
            mapped.merge(mapping, 1, Integer::sum);
            return Math.min(lease, leaseSeconds);
        }

        private PcpMessage answer(PcpMessage question, long epoch) {
            return switch (question) {
                case PcpMessage.MapRequest(IpAddress client, PcpMessage.Mapping wish, int lease) ->
                    refuses
                            ? new PcpMessage.ErrorResponse(1, 2, epoch)
                            : new PcpMessage.MapResponse(
                                    epoch,
                                    new PcpMessage.Mapping(wish.nonce(), wish.localPort(), 4001, OUTER),
                                    map(wish.localPort(), lease));
                default -> new PcpMessage.AnnounceResponse(epoch);
            };
        }

        private NatPmpMessage answer(NatPmpMessage question, long epoch) {
            return switch (question) {
                case NatPmpMessage.MapRequest(PortMapping mapping, int outerPort, int lease) ->
                    refuses
                            ? new NatPmpMessage.ErrorResponse(2, natPmpResult, epoch)
                            : new NatPmpMessage.MapResponse(epoch, mapping, 4001, map(mapping, lease));
                default -> new NatPmpMessage.AddressResponse(epoch, OUTER);
            };
        }
    }

    private final Router router = new Router();
    private final Home home = new Home(router);

    private void open() {
        home.tell(new PortMappingCommand.Open(WEB));
        home.run(SOON);
    }

    private List<String> ways() {
        return home.told(PortMappingEvent.Opened.class).stream()
                .map(PortMappingEvent.Opened::way)
                .toList();
    }

    @Test
    void a_port_is_mapped_by_pcp_where_the_router_speaks_it() {
        open();
        assertThat(home.events)
                .containsExactly(new PortMappingEvent.Opened(WEB, new Endpoint(OUTER, 4001), "pcp", 7200));
    }

    @Test
    void by_nat_pmp_where_it_refuses_the_other_version() {
        router.pcp = false;
        open();
        assertThat(home.told(PortMappingEvent.Opened.class))
                .containsExactly(new PortMappingEvent.Opened(WEB, new Endpoint(OUTER, 4001), "nat-pmp", 7200));
    }

    @Test
    void nothing_is_asked_before_a_port_is_to_be_mapped() {
        List<byte[]> asked = new ArrayList<>();
        home.router = (port, data, nowNs) -> {
            asked.add(data);
            return List.of();
        };
        home.run(Duration.ofHours(1));
        assertThat(asked).isEmpty();
    }

    @Test
    void it_is_renewed_at_half_of_the_lease() {
        router.leaseSeconds = 120;
        open();
        home.run(Duration.ofSeconds(50));
        assertThat(ways()).hasSize(1);
        home.run(Duration.ofSeconds(10));
        assertThat(ways()).hasSize(2);
        home.run(Duration.ofMinutes(10));
        assertThat(ways()).hasSize(12);
    }

    @Test
    void a_router_that_has_restarted_is_asked_again_within_minutes() {
        open();
        home.run(Duration.ofMinutes(10));
        router.mapped.clear();
        router.startedNs = home.nowNs();
        home.run(Duration.ofMinutes(3));
        assertThat(router.mapped).containsKey(WEB);
        assertThat(ways()).hasSize(2);
    }

    @Test
    void a_router_whose_clock_jumps_about_is_not_asked_without_end() {
        open();
        router.startedNs = 0;
        Home.Router honest = home.router;
        home.router = (port, data, nowNs) -> {
            router.startedNs = router.startedNs == 0 ? nowNs : 0;
            return honest.datagram(port, data, nowNs);
        };
        int before = router.asked;
        home.run(Duration.ofMinutes(10));
        assertThat(router.asked - before).isBetween(1, 150);
    }

    @Test
    void a_refusal_is_told_with_what_each_way_came_to_and_tried_again_later() {
        router.refuses = true;
        open();
        assertThat(home.told(PortMappingEvent.Failed.class))
                .singleElement()
                .extracting(PortMappingEvent.Failed::reason)
                .isEqualTo("pcp: the router is configured to refuse port mappings; nat-pmp: the router is"
                        + " configured to refuse port mappings; upnp: no answer");
        router.refuses = false;
        home.run(Duration.ofMinutes(6));
        assertThat(ways()).containsExactly("pcp");
    }

    @Test
    void a_router_without_any_of_this_is_left_alone_for_minutes() {
        router.pcp = false;
        router.natPmp = false;
        open();
        assertThat(home.told(PortMappingEvent.Failed.class))
                .singleElement()
                .extracting(PortMappingEvent.Failed::reason)
                .isEqualTo("pcp: no answer; nat-pmp: no answer; upnp: no answer");
    }

    @Test
    void two_ports_are_refused_after_one_greeting() {
        router.pcp = false;
        router.natPmp = false;
        List<Long> asked = new ArrayList<>();
        home.router = (port, data, nowNs) -> {
            asked.add(nowNs);
            return List.of();
        };
        home.tell(new PortMappingCommand.Open(new PortMapping(PortMapping.Kind.UDP, 9001)));
        open();
        assertThat(home.told(PortMappingEvent.Failed.class)).hasSize(2);
        assertThat(asked)
                .as("four tries of three ways, and three searches by multicast, and two for five other targets")
                .hasSize(3 * 4 + 3 + 2 * 5);
    }

    @Test
    void who_leaves_deletes_what_was_mapped() {
        home.tell(new PortMappingCommand.Open(new PortMapping(PortMapping.Kind.UDP, 9001)));
        open();
        assertThat(router.mapped).hasSize(2);
        home.tell(new PortMappingCommand.Leave());
        home.run(SOON);
        assertThat(router.mapped).isEmpty();
        assertThat(home.events).last().isEqualTo(new PortMappingEvent.Left());
    }

    @Test
    void and_what_was_asked_for_at_that_very_moment() {
        home.tell(new PortMappingCommand.Open(WEB));
        while (router.asked == 0) {
            home.run(Duration.ofMillis(1));
        }
        home.tell(new PortMappingCommand.Leave());
        home.run(SOON);
        assertThat(router.mapped).isEmpty();
        assertThat(home.told(PortMappingEvent.Left.class)).hasSize(1);
    }

    @Test
    void a_router_that_is_gone_holds_nobody_up() {
        open();
        home.router = (port, data, nowNs) -> List.of();
        home.tell(new PortMappingCommand.Leave());
        home.run(Duration.ofSeconds(2));
        assertThat(home.told(PortMappingEvent.Left.class)).hasSize(1);
    }

    @Test
    void one_port_of_two_is_shut() {
        PortMapping other = new PortMapping(PortMapping.Kind.UDP, 9001);
        home.tell(new PortMappingCommand.Open(other));
        open();
        home.tell(new PortMappingCommand.Shut(other));
        home.run(SOON);
        assertThat(router.mapped).containsOnlyKeys(WEB);
    }

    @Test
    void who_is_not_the_router_is_not_believed() {
        home.router = (port, data, nowNs) -> List.of();
        home.tell(new PortMappingCommand.Open(WEB));
        byte[] lie = NatPmpCodec.encode(new NatPmpMessage.AddressResponse(1, OUTER));
        home.received(new Endpoint(IpAddress.parse("192.168.1.66"), NatPmpCodec.PORT), lie);
        home.received(new Endpoint(Home.ROUTER, 5353), lie);
        home.run(SOON);
        assertThat(ways()).isEmpty();
        assertThat(home.events)
                .contains(new PortMappingEvent.Ignored("not-the-router"), new PortMappingEvent.Ignored("no-answer"));
    }

    @Test
    void a_mapping_of_somebody_elses_nonce_is_no_answer() {
        Home.Router honest = home.router;
        home.router = (port, data, nowNs) -> data.length == 60
                ? List.of(PcpCodec.encode(new PcpMessage.MapResponse(
                        1,
                        new PcpMessage.Mapping(Bytes.wrap(new byte[12]), WEB, 4001, IpAddress.parse("203.0.113.9")),
                        7200)))
                : honest.datagram(port, data, nowNs);
        open();
        assertThat(ways()).containsExactly("nat-pmp");
    }

    @Test
    void a_router_behind_another_nat_is_not_said_to_be_full() {
        // These are the responses of miniupnpd with a private external address.
        Home nested = new Home(new Home.Router() {
            @Override
            public List<byte[]> datagram(int port, byte[] data, long nowNs) {
                if (port != NatPmpCodec.PORT) {
                    return List.of();
                }
                return List.of(
                        data[0] == PcpCodec.VERSION
                                ? PcpCodec.encode(
                                        data[1] == 0
                                                ? new PcpMessage.AnnounceResponse(0)
                                                : new PcpMessage.ErrorResponse(1, 8, 0))
                                : NatPmpCodec.encode(new NatPmpMessage.ErrorResponse(data[1], 3, 0)));
            }

            @Override
            public byte[] call(int port, byte[] request) {
                return new byte[0];
            }
        });
        nested.tell(new PortMappingCommand.Open(new PortMapping(PortMapping.Kind.TCP, 4001)));
        nested.run(Duration.ofMinutes(1));
        PortMappingEvent.Failed failed =
                nested.told(PortMappingEvent.Failed.class).getFirst();
        assertThat(failed.lacksPublicAddress()).isTrue();
        assertThat(failed.reason()).doesNotContain("no room");
    }

    @Test
    void a_router_that_tells_its_address_but_cannot_add_a_rule_is_not_blamed_on_a_second_nat() {
        router.pcp = false;
        router.natPmp = true;
        router.refuses = true;
        router.natPmpResult = 3;
        open();
        home.run(Duration.ofMinutes(1));

        PortMappingEvent.Failed failed =
                home.told(PortMappingEvent.Failed.class).getFirst();
        assertThat(failed.reason()).contains("the router cannot add the mapping");
        assertThat(failed.lacksPublicAddress()).isFalse();
    }
}
