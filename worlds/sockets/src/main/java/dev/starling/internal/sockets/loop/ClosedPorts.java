package dev.starling.internal.sockets.loop;

import io.netty.channel.ChannelException;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.nio.channels.SelectionKey;

/** A closed channel of the JDK keeps its port until its selector has run again, which a task on that loop cannot wait for. */
public final class ClosedPorts {
    private ClosedPorts() {}

    /** Closes sockets on a NIO loop, and frees their ports before it returns. It throws {@link ChannelException} only before they are closed. */
    public static void closeAndRelease(EventLoop loop, Runnable close) {
        // Netty shows a loop's selector only to a channel that is registered with it.
        NioSocketChannel unconnected = new NioSocketChannel() {
            @Override
            protected void doClose() throws Exception {
                super.doClose();
                if (isRegistered()) {
                    SelectionKey key = registration().attachment();
                    key.selector().selectNow(stillReadyForNetty -> {});
                }
            }
        };
        close.run();
        if (loop.register(unconnected).awaitUninterruptibly().isSuccess()) {
            unconnected.close().awaitUninterruptibly();
        }
    }
}
