package dev.starling.internal.sockets.udp;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.internal.host.listen.UdpPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * UDP ports on a selector of their own, which need no Netty. One thread selects and reads. One thread at a time may send meanwhile, and any
 * thread may close.
 */
public final class SelectorPorts extends UdpPorts {
    private final Selector selector;

    public SelectorPorts(int datagramBytesMax, int readsPerBurst) throws IOException {
        super(datagramBytesMax, readsPerBurst);
        selector = Selector.open();
    }

    @Override
    protected ChannelPort bindSocket(
            InetSocketAddress local, int bufferBytes, boolean shared, UdpPort.Receiver receiver) throws IOException {
        return adopt(UdpChannels.bind(local, bufferBytes, shared), receiver);
    }

    /** Takes over a bound socket. */
    NioPort adopt(DatagramChannel channel, UdpPort.Receiver receiver) throws IOException {
        try {
            NioPort port = new NioPort(channel, /* offload= */ true, receiver, this);
            channel.register(selector, SelectionKey.OP_READ, port);
            return port;
        } catch (IOException | RuntimeException e) {
            UdpChannels.close(channel);
            throw e;
        }
    }

    @Override
    protected void execute(Runnable task) {
        task.run();
    }

    /**
     * Waits for datagrams, and replaces the list's content with the sockets that have some.
     *
     * @param timeoutNs 0 for no wait, or {@link Env#NEVER}
     * @throws ClosedSelectorException if this object is closed
     */
    public void select(long timeoutNs, List<NioPort> readable) throws IOException {
        readable.clear();
        Consumer<SelectionKey> collect = key -> readable.add((NioPort) key.attachment());
        if (timeoutNs == 0) {
            selector.selectNow(collect);
        } else if (timeoutNs == Env.NEVER) {
            selector.select(collect);
        } else {
            // Rounds up, because a selector counts milliseconds and must not return early.
            selector.select(collect, (timeoutNs + 999_999) / 1_000_000);
        }
    }

    /** Makes the current or the next {@link #select} return. May be called from any thread. */
    public void wakeup() {
        selector.wakeup();
    }

    /** Returns the local endpoints of the open sockets. May be called from any thread. */
    List<Endpoint> locals() {
        List<Endpoint> locals = new ArrayList<>();
        try {
            for (SelectionKey key : selector.keys()) {
                if (key.isValid() && key.attachment() instanceof NioPort port) {
                    locals.add(port.local());
                }
            }
        } catch (ClosedSelectorException closed) {
            // No socket is open.
        }
        return locals;
    }

    public boolean isOpen() {
        return selector.isOpen();
    }

    /** Closes the selector. Close the ports first; the system frees their numbers now, or at the next {@link #select}. */
    public void close() {
        UdpChannels.close(selector);
    }
}
