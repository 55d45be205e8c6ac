package dev.starling.internal.sockets.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelException;
import io.netty.channel.ConnectTimeoutException;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import org.junit.jupiter.api.Test;

/** What the system's words mean; there are two wordings, the JDK's and Netty's. */
class LinkFaultTest {
    @Test
    void the_words_of_both_transports_are_known() {
        assertThat(LinkFault.of(new ConnectException("Connection refused"))).isEqualTo(LinkFault.REFUSED);
        assertThat(LinkFault.of(new ConnectException("finishConnect(..) failed with error(-111): Connection refused")))
                .isEqualTo(LinkFault.REFUSED);
        assertThat(LinkFault.of(new ConnectException("Connection timed out"))).isEqualTo(LinkFault.TIMEOUT);
        assertThat(LinkFault.of(new ConnectTimeoutException("x"))).isEqualTo(LinkFault.TIMEOUT);
        assertThat(LinkFault.of(new NoRouteToHostException())).isEqualTo(LinkFault.UNREACHABLE);
        assertThat(LinkFault.of(new SocketException("Network is unreachable"))).isEqualTo(LinkFault.UNREACHABLE);
        assertThat(LinkFault.of(new SocketException("Connection reset"))).isEqualTo(LinkFault.RESET);
        assertThat(LinkFault.of(new IOException("recvAddress(..) failed with error(-104): Connection reset by peer")))
                .isEqualTo(LinkFault.RESET);
        assertThat(LinkFault.of(new IOException("Broken pipe"))).isEqualTo(LinkFault.RESET);
        assertThat(LinkFault.of(new ClosedChannelException())).isEqualTo(LinkFault.RESET);
        assertThat(LinkFault.of(new UnresolvedAddressException())).isEqualTo(LinkFault.BAD_ADDRESS);
        assertThat(LinkFault.of(new BindException("Cannot assign requested address")))
                .isEqualTo(LinkFault.NO_PORT);
        assertThat(LinkFault.of(new SocketException("Operation not permitted"))).isEqualTo(LinkFault.FORBIDDEN);
        assertThat(LinkFault.of(new ChannelException("x", new SocketException("Too many open files"))))
                .isEqualTo(LinkFault.NO_DESCRIPTOR);
        assertThat(LinkFault.of(new IOException("something new"))).isEqualTo(LinkFault.FAILED);
    }

    @Test
    void a_cause_without_words_is_named_by_its_kind() {
        assertThat(LinkFault.text(new NoRouteToHostException())).isEqualTo("NoRouteToHostException");
        assertThat(LinkFault.text(null)).isEqualTo("no cause");
    }
}
