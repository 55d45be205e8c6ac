package dev.starling.net.torrent.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.core.IpAddress;
import dev.starling.discovery.DnsaddrOutput;
import dev.starling.encoding.Multiaddr;
import dev.starling.net.RealWorld;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.peer.link.LinkDriver;
import dev.starling.peer.link.WebQuestion;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TorrentFilesTest {
    private final List<WebQuestion> requests = new ArrayList<>();

    private static <T> T stub(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /** Returns a driver without a network, which answers each lookup with the addresses and records each request. */
    @SuppressWarnings("unchecked")
    private LinkDriver links(List<Multiaddr> addresses) {
        return stub(LinkDriver.class, (self, method, arguments) -> {
            if (method.getName().equals("resolve")) {
                ((Consumer<DnsaddrOutput.Done>) arguments[1]).accept(new DnsaddrOutput.Done(addresses, List.of()));
            } else if (method.getName().equals("fetch")) {
                requests.add((WebQuestion) arguments[0]);
                throw new PeerException(PeerException.Code.UNREACHABLE, "there is no network");
            }
            return null;
        });
    }

    @ParameterizedTest
    @CsvSource({
        "'', false, false",
        "'', true, true",
        "11.0.0.1, false, false",
        "10.0.0.1 11.0.0.1, false, false",
        "10.0.0.1, false, true"
    })
    void only_a_host_that_is_known_to_be_private_may_lead_to_private_addresses(
            String lookup, boolean allowPrivate, boolean expected) {
        LinkDriver links = links(Stream.of(lookup.split(" ", -1))
                .filter(ip -> !ip.isEmpty())
                .map(ip -> Multiaddr.parse("/ip4/" + ip + "/udp/0"))
                .toList());
        try (RealWorld real = RealWorld.open()) {
            World world = stub(
                    World.class,
                    (self, method, arguments) ->
                            method.getName().equals("newLinkDriver") ? links : method.invoke(real, arguments));
            assertThatExceptionOfType(PeerException.class)
                    .isThrownBy(
                            () -> TorrentFiles.fetch(world, URI.create("http://files.test/a.torrent"), allowPrivate));
        }
        assertThat(requests).hasSize(1);
        assertThat(requests.getFirst().mayBeAsked().test(IpAddress.parse("192.168.0.1")))
                .isEqualTo(expected);
    }
}
