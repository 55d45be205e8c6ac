import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A UDP proxy on loopback between one client and its server, which delays, drops and corrupts datagrams. */
final class FaultyPath implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    volatile int delayMs = 2;
    volatile double faultRate;

    /** The index of one datagram in each direction that is hit in any case. */
    volatile int faultyIndex = -1;

    /** Whether a fault corrupts its datagram instead of dropping it. */
    volatile boolean corrupts;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final DatagramSocket front = new DatagramSocket(0, LOOPBACK);
    private final SocketAddress server;
    private volatile DatagramSocket back = new DatagramSocket(0, LOOPBACK);
    private volatile SocketAddress client;
    private volatile boolean blocked;
    private volatile String nextIp;

    FaultyPath(int serverPort) throws IOException {
        server = new InetSocketAddress(LOOPBACK, serverPort);
        forward(front, true);
        forward(back, false);
    }

    int port() {
        return front.getLocalPort();
    }

    /**
     * Gives the client a new port at a loopback address, as a NAT does that has lost its mapping. That happens with its next full datagram,
     * because a client with nothing in flight would be unreachable until its keep-alive.
     */
    void rebind(String ip) {
        nextIp = ip;
    }

    boolean isRebindingPending() {
        return nextIp != null;
    }

    private void replaceBack(String ip) throws IOException {
        nextIp = null;
        DatagramSocket old = back;
        back = new DatagramSocket(0, InetAddress.getByName(ip));
        old.close();
        forward(back, false);
    }

    void block(int seconds) {
        blocked = true;
        timer.schedule(() -> blocked = false, seconds, TimeUnit.SECONDS);
    }

    private void forward(DatagramSocket from, boolean toServer) {
        Thread.ofPlatform().daemon().start(() -> {
            Random random = new Random(toServer ? 1 : 2);
            try {
                for (int index = 0; ; index++) {
                    DatagramPacket packet = new DatagramPacket(new byte[2048], 2048);
                    from.receive(packet);
                    if (toServer) {
                        client = packet.getSocketAddress();
                        if (nextIp != null && packet.getLength() > 1000) {
                            replaceBack(nextIp);
                        }
                    }
                    boolean faulty = index == faultyIndex || random.nextDouble() < faultRate;
                    if (faulty) {
                        packet.getData()[random.nextInt(packet.getLength())]++;
                    }
                    if (!blocked && (corrupts || !faulty)) {
                        timer.schedule(() -> send(packet, toServer), delayMs, TimeUnit.MILLISECONDS);
                    }
                }
            } catch (IOException | RejectedExecutionException closed) {
                // The path has been rebound or closed.
            }
        });
    }

    private Void send(DatagramPacket packet, boolean toServer) throws IOException {
        packet.setSocketAddress(toServer ? server : client);
        (toServer ? back : front).send(packet);
        return null;
    }

    @Override
    public void close() {
        timer.close();
        front.close();
        back.close();
    }
}
