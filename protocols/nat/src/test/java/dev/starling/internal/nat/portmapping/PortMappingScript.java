package dev.starling.internal.nat.portmapping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * A hostile router in a small language, an operation and its arguments, a byte each: 0 a datagram from port 5351 (length in two bytes,
 * bytes), 1 one from port 1900, 2 what the next call is answered with, 3 time passes, 4 a port is to be mapped, 5 no longer, 6 the end.
 * Whatever comes: nobody but the router is asked, at a bounded rate, and the end comes within two seconds.
 */
public final class PortMappingScript implements Home.Router {
    private static final int SENT_MAX = 4000;

    private final byte[] input;
    private final Deque<byte[]> calls = new ArrayDeque<>();
    private final Home home = new Home(this);
    private int at;
    private int sent;

    private PortMappingScript(byte[] input) {
        this.input = input;
    }

    /** Messages of both protocols are read as they are written, or refused. */
    public static void messages(byte[] input) {
        Optional<NatPmpMessage> natPmp = NatPmpCodec.decode(input);
        natPmp.ifPresent(message ->
                assertThat(NatPmpCodec.decode(NatPmpCodec.encode(message))).contains(message));
        Optional<PcpMessage> pcp = PcpCodec.decode(input);
        pcp.ifPresent(
                message -> assertThat(PcpCodec.decode(PcpCodec.encode(message))).contains(message));
    }

    /** Texts of routers: an answer of a web server, and a description in it. */
    public static void texts(byte[] input) {
        HttpAnswer.of(input).ifPresent(answer -> assertThat(answer.body()).hasSizeLessThanOrEqualTo(input.length));
        assertThat(HttpAnswer.isWhole(input) && HttpAnswer.of(input).isEmpty()).isFalse();
        UpnpMessages.controls(input, new UpnpMessages.RouterUrl(80, "/"), Home.ROUTER)
                .forEach(control -> assertThat(control.routerUrl().path()).matches("/[!-~]*"));
    }

    /** Runs one script. */
    public static void run(byte[] input) {
        PortMappingScript script = new PortMappingScript(input);
        while (script.at < input.length) {
            script.operation();
        }
        script.home.run(Duration.ofMinutes(20));
        script.home.tell(new PortMappingCommand.Leave());
        script.home.run(Duration.ofSeconds(2));
        assertThat(script.home.told(PortMappingEvent.Left.class)).hasSize(1);
        assertThat(script.sent).isLessThan(SENT_MAX + 20 * input.length);
    }

    private int next() {
        return at < input.length ? input[at++] & 0xff : 0;
    }

    private byte[] bytes() {
        int length = next() << 8 | next();
        int from = at;
        at = Math.min(input.length, at + length);
        return Arrays.copyOfRange(input, from, at);
    }

    private void operation() {
        switch (next() % 7) {
            case 0 -> home.received(new Endpoint(Home.ROUTER, NatPmpCodec.PORT), bytes());
            case 1 -> home.received(new Endpoint(Home.ROUTER, UpnpMessages.SEARCH_PORT), bytes());
            case 2 -> calls.add(bytes());
            case 3 -> home.run(Duration.ofMillis(1L << next() % 20));
            case 4 -> home.tell(new PortMappingCommand.Open(mapping()));
            case 5 -> home.tell(new PortMappingCommand.Shut(mapping()));
            default -> home.tell(new PortMappingCommand.Leave());
        }
    }

    private PortMapping mapping() {
        int port = next();
        return new PortMapping(port % 2 == 0 ? PortMapping.Kind.TCP : PortMapping.Kind.UDP, 1 + port);
    }

    @Override
    public List<byte[]> datagram(int port, byte[] data, long nowNs) {
        sent++;
        return List.of();
    }

    @Override
    public byte[] call(int port, byte[] request) {
        sent++;
        return calls.isEmpty() ? new byte[0] : calls.remove();
    }
}
