package dev.starling.net.tunnel;

import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;

/** The operating system's UDP sockets. */
final class SystemUdpSockets implements UdpSockets {
    @Override
    public Port bind(TunnelAddress local) {
        return LocalSockets.bindUdp(local);
    }

    @Override
    public <T> Poller<T> openPoller() throws IOException {
        return new SelectorPoller<>(Selector.open());
    }

    @Override
    public void startReader(String name, Runnable reader) {
        // A selector would occupy the carrier of a virtual thread.
        Thread.ofPlatform().daemon().name(name).start(reader);
    }

    private record SelectorPoller<T>(Selector selector) implements Poller<T> {
        @Override
        public TargetSocket<T> connect(SocketAddress target) throws IOException {
            return new ChannelSocket<>(LocalSockets.connectUdp(target), target, selector);
        }

        @Override
        @SuppressWarnings("unchecked") // Only ChannelSocket<T> registers with the selector.
        public List<T> select(long timeoutMs) throws IOException {
            List<T> ready = new ArrayList<>();
            selector.select(key -> ready.add((T) key.attachment()), timeoutMs);
            return ready;
        }

        @Override
        public void wakeup() {
            selector.wakeup();
        }

        @Override
        public boolean isOpen() {
            return selector.isOpen();
        }

        @Override
        public void close() throws IOException {
            selector.close();
        }
    }

    private record ChannelSocket<T>(DatagramChannel channel, SocketAddress target, Selector selector)
            implements TargetSocket<T> {
        @Override
        public void register(T attachment) throws IOException {
            channel.register(selector, SelectionKey.OP_READ, attachment);
            selector.wakeup();
        }

        @Override
        public SocketAddress localAddress() {
            return channel.socket().getLocalSocketAddress();
        }

        @Override
        public boolean send(ByteBuffer payload) throws IOException {
            if (!payload.hasRemaining()) {
                // The JDK sends no empty datagram on a connected socket.
                channel.disconnect();
            }
            return channel.send(payload.duplicate(), target) == payload.remaining();
        }

        @Override
        public boolean receive(ByteBuffer buffer) throws IOException {
            return channel.isOpen() && target.equals(channel.receive(buffer));
        }

        @Override
        public void close() {
            LocalSockets.close(channel);
            // The descriptor is released at the next selection.
            selector.wakeup();
        }
    }
}
