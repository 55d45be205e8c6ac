package dev.starling.net.tunnel;

import dev.starling.internal.host.errno.Errno;
import dev.starling.internal.sockets.udp.UdpChannels;
import dev.starling.internal.store.disk.SocketPaths;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.peer.PeerException;
import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/** Connects, binds and closes the blocking sockets at the ends of a tunnel. */
final class LocalSockets {
    private static final int CONNECT_TIMEOUT_MS = 10_000;
    /** The kernel lowers this to its own maximum. */
    private static final int BACKLOG = 4096;

    /** A receive buffer that outlasts a pause of the reading thread. The kernel lowers it to its own maximum. */
    private static final int UDP_BUFFER_BYTES = 2 << 20;

    private static final int FILE_TYPE_MASK = 0xf000;
    private static final int SOCKET_FILE_TYPE = 0xc000;

    private LocalSockets() {}

    /** Connects to the first address of the target that accepts, or throws the error of the preferred address. */
    static SocketChannel connect(TunnelAddress target) throws IOException {
        List<IOException> errors = new ArrayList<>();
        for (SocketAddress address : resolve(target)) {
            try {
                return connect(address);
            } catch (IOException e) {
                errors.add(e);
            }
        }
        IOException preferred = errors.getFirst();
        String hint = Errno.of(preferred).hint();
        throw hint.isEmpty() ? preferred : new IOException(Errno.describe(preferred) + hint, preferred);
    }

    private static List<SocketAddress> resolve(TunnelAddress address) throws IOException {
        try {
            return address.resolve();
        } catch (UnknownHostException e) {
            throw new IOException("the name " + address.host() + " cannot be resolved", e);
        }
    }

    private static SocketChannel connect(SocketAddress address) throws IOException {
        SocketChannel channel = address instanceof UnixDomainSocketAddress
                ? SocketChannel.open(StandardProtocolFamily.UNIX)
                : SocketChannel.open();
        try {
            if (address instanceof UnixDomainSocketAddress unix) {
                SocketPaths.use(unix.getPath(), channel::connect);
            } else {
                channel.socket().connect(address, CONNECT_TIMEOUT_MS);
            }
            return channel;
        } catch (IOException e) {
            close(channel);
            throw e;
        }
    }

    /**
     * Prepares a connected socket. Until {@link #closeInOrder}, closing it sends a reset. That also holds if this
     * process is killed, so the local program never takes a truncated stream for a complete one.
     */
    static void prepare(SocketChannel channel) throws IOException {
        if (channel.getLocalAddress() instanceof InetSocketAddress) {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
        }
    }

    /** Closes a prepared socket after the data that has been written to it. */
    static void closeInOrder(SocketChannel channel) {
        try {
            if (channel.getLocalAddress() instanceof InetSocketAddress) {
                channel.setOption(StandardSocketOptions.SO_LINGER, -1);
            }
        } catch (IOException alreadyClosed) {
            // The connection has been aborted in the meantime.
        }
        close(channel);
    }

    static void close(Closeable channel) {
        try {
            channel.close();
        } catch (IOException e) {
            // The descriptor is released in any case.
        }
    }

    /**
     * Binds a listening socket. A Unix socket is usable only by its owner, and replaces one that a dead process left.
     *
     * @throws PeerException with {@code CANNOT_BIND}
     */
    static ServerSocketChannel listen(TunnelAddress local) {
        Path path = local.path().orElse(null);
        try {
            if (path != null) {
                removeIfAbandoned(path);
            }
            SocketAddress address = resolve(local).getFirst();
            ServerSocketChannel server = ServerSocketChannel.open(family(address));
            try {
                server.bind(address, BACKLOG);
                if (path != null) {
                    restrictToOwner(path);
                }
                return server;
            } catch (IOException e) {
                close(server);
                throw e;
            }
        } catch (IOException e) {
            throw cannotBind(local, e);
        }
    }

    private static PeerException cannotBind(TunnelAddress local, IOException e) {
        return new PeerException(
                PeerException.Code.CANNOT_BIND,
                "cannot listen on " + local + ": " + Errno.describe(e)
                        + (local.path().isEmpty()
                                ? "; choose another address, or port 0 for any free port"
                                : "; choose another path"),
                e);
    }

    /**
     * Binds a blocking UDP socket.
     *
     * @throws PeerException with {@code CANNOT_BIND}
     */
    static ForwardedPort bindUdp(TunnelAddress local) {
        try {
            return new ForwardedPort((InetSocketAddress) resolve(local).getFirst(), UDP_BUFFER_BYTES);
        } catch (UnsupportedOperationException e) {
            throw cannotBind(local, noIpv6(e));
        } catch (IOException e) {
            throw cannotBind(local, e);
        }
    }

    /** Returns a non-blocking UDP socket that receives only from the target. */
    static DatagramChannel connectUdp(SocketAddress target) throws IOException {
        try {
            return UdpChannels.connect((InetSocketAddress) target, UDP_BUFFER_BYTES);
        } catch (UnsupportedOperationException e) {
            throw noIpv6(e);
        }
    }

    private static IOException noIpv6(UnsupportedOperationException cause) {
        return new IOException("this machine has no IPv6", cause);
    }

    private static StandardProtocolFamily family(SocketAddress address) {
        if (address instanceof InetSocketAddress inet) {
            return inet.getAddress().getAddress().length == 4
                    ? StandardProtocolFamily.INET
                    : StandardProtocolFamily.INET6;
        }
        return StandardProtocolFamily.UNIX;
    }

    private static void restrictToOwner(Path path) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
        if (view != null) {
            view.setPermissions(PosixFilePermissions.fromString("rw-------"));
        }
    }

    private static void removeIfAbandoned(Path path) throws IOException {
        if (!isSocket(path)) {
            if (Files.isRegularFile(path) || Files.isDirectory(path)) {
                throw new IOException("a file or folder has that name");
            }
            return;
        }
        try {
            close(SocketChannel.open(UnixDomainSocketAddress.of(path)));
        } catch (ConnectException nobodyListens) {
            Files.deleteIfExists(path);
        }
    }

    private static boolean isSocket(Path path) {
        try {
            return Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS) instanceof Integer mode
                    && (mode & FILE_TYPE_MASK) == SOCKET_FILE_TYPE;
        } catch (UnsupportedOperationException windows) {
            // There, a socket is a reparse point that is neither a link nor a folder.
            return !Files.isSymbolicLink(path) && StagedFile.isPipeOrDevice(path);
        } catch (IOException missing) {
            return false;
        }
    }
}
