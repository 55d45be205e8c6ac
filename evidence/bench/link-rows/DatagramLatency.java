import dev.starling.datagram.Datagram;
import dev.starling.datagram.PeerDatagramSocket;
import dev.starling.encoding.Multiaddr;
import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures the round trips of datagrams and of plain UDP at the same time, so that both meet the same queue.
 *
 * <p>Arguments: {@code serve IP}, or {@code measure IP quic|tcp none|same|other SECONDS}. The third one is the download: none, on the
 * datagrams' connection, or on a TCP connection of another peer. The output is the download's MB/s, and then the median and the 99th
 * percentile in milliseconds and the percentage of answered messages, first for plain UDP and then for Starling.
 */
final class DatagramLatency {
    private static final String ECHO = "/echo/1.0.0";
    private static final String DOWNLOAD = "/download/1.0.0";
    private static final int PORT = 4001;
    private static final int UDP_PORT = 4002;
    private static final int MESSAGE_BYTES = 64;
    private static final int PER_SECOND = 60;
    /** It covers slow start, and the move of the datagrams to a second connection. */
    private static final int WARM_UP_SECONDS = 10;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (arguments[0].equals("serve")) {
            serve(arguments[1]);
        } else {
            measure(arguments[1], arguments[2], arguments[3], Integer.parseInt(arguments[4]));
            Runtime.getRuntime().halt(0);
        }
    }

    private static String address(String ip, String transport) {
        return "/ip4/" + ip + (transport.equals("quic") ? "/udp/" + PORT + "/quic-v1" : "/tcp/" + PORT);
    }

    private static void repeat(Callable<?> step) {
        Thread.ofPlatform().start(() -> {
            try {
                while (true) {
                    step.call();
                }
            } catch (Exception e) {
                e.printStackTrace();
                Runtime.getRuntime().halt(1);
            }
        });
    }

    private static void serve(String ip) throws IOException {
        Peer peer = RealWorld.open()
                .peer(options -> options.srp(false).listen(address(ip, "quic")).listen(address(ip, "tcp")));
        peer.handle(DOWNLOAD, stream -> {
            byte[] chunk = new byte[64 << 10];
            while (true) {
                stream.write(chunk);
            }
        });
        PeerDatagramSocket socket = PeerDatagramSocket.bind(peer, ECHO);
        repeat(() -> {
            Datagram request = socket.receive();
            socket.send(request.sender(), request.payload());
            return request;
        });
        DatagramSocket udp = new DatagramSocket(new InetSocketAddress(ip, UDP_PORT));
        repeat(() -> {
            DatagramPacket request = receive(udp);
            udp.send(request);
            return request;
        });
        System.out.println("ready");
    }

    private static DatagramPacket receive(DatagramSocket udp) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[MESSAGE_BYTES], MESSAGE_BYTES);
        udp.receive(packet);
        return packet;
    }

    private static void measure(String ip, String transport, String download, int seconds)
            throws IOException, InterruptedException {
        RealWorld world = RealWorld.open();
        Peer peer = world.peer(options -> options.srp(false));
        Connection connection = peer.connect(Multiaddr.parse(address(ip, transport)), TIMEOUT);
        PeerDatagramSocket socket = PeerDatagramSocket.bind(peer, ECHO);
        socket.connect(connection.remote(), TIMEOUT);
        DatagramSocket udp = new DatagramSocket();
        udp.connect(new InetSocketAddress(ip, UDP_PORT));

        AtomicLong downloaded = new AtomicLong();
        if (!download.equals("none")) {
            Stream stream = download.equals("same")
                    ? connection.open(DOWNLOAD)
                    : world.peer(options -> options.srp(false)).open(Multiaddr.parse(address(ip, "tcp")), DOWNLOAD);
            repeat(() -> downloaded.addAndGet(stream.read().length));
        }
        long startNs = System.nanoTime() + Duration.ofSeconds(WARM_UP_SECONDS).toNanos();
        RoundTrips plain = new RoundTrips(startNs);
        RoundTrips starling = new RoundTrips(startNs);
        repeat(() -> plain.add(receive(udp).getData()));
        repeat(() -> starling.add(socket.receive().payload()));
        for (int tick = -WARM_UP_SECONDS * PER_SECOND; tick < seconds * PER_SECOND; tick++) {
            long dueNs = startNs + tick * 1_000_000_000L / PER_SECOND;
            while (System.nanoTime() < dueNs) {
                LockSupport.parkNanos(dueNs - System.nanoTime());
            }
            if (tick == 0) {
                downloaded.set(0);
            }
            byte[] message = ByteBuffer.allocate(MESSAGE_BYTES).putLong(System.nanoTime()).array();
            udp.send(new DatagramPacket(message, message.length));
            socket.send(connection.remote(), message);
        }
        double rate = downloaded.get() / 1e6 / seconds;
        Thread.sleep(Duration.ofSeconds(2));
        int sent = seconds * PER_SECOND;
        System.out.printf(Locale.ROOT, "%.1f %s %s%n", rate, plain.summary(sent), starling.summary(sent));
    }

    private record RoundTrips(long startNs, Queue<Long> samplesNs) {
        RoundTrips(long startNs) {
            this(startNs, new ConcurrentLinkedQueue<>());
        }

        boolean add(byte[] response) {
            long sentNs = ByteBuffer.wrap(response).getLong();
            return sentNs >= startNs && samplesNs.add(System.nanoTime() - sentNs);
        }

        String summary(int sent) {
            List<Long> sorted = samplesNs.stream().sorted().toList();
            if (sorted.isEmpty()) {
                return "0 0 0";
            }
            double medianMs = sorted.get(sorted.size() / 2) / 1e6;
            double tailMs = sorted.get(Math.ceilDiv(sorted.size() * 99, 100) - 1) / 1e6;
            return String.format(Locale.ROOT, "%.1f %.1f %.1f", medianMs, tailMs, 100.0 * sorted.size() / sent);
        }
    }
}
