package dev.starling.conformance;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Machine;
import dev.starling.peer.World;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/** A blocking datagram socket in either world. */
final class UdpSocket {
    static final int BYTES_MAX = 512;
    private static final Duration SILENCE = Duration.ofSeconds(3);

    private final BlockingQueue<Endpoint> senders;
    private final DatagramRun<DatagramOutput<Endpoint>> run;

    private UdpSocket(World world, String address) {
        senders = world.newQueue(16);
        Machine<DatagramInput<DatagramOutput<Endpoint>>, DatagramOutput<Endpoint>> machine = (input, env) -> {
            if (input instanceof DatagramInput.Command<DatagramOutput<Endpoint>>(DatagramOutput<Endpoint> send)) {
                env.out(send);
            } else if (input instanceof DatagramInput.Received<?> datagram) {
                env.out(new DatagramOutput.Notify<>(datagram.from()));
            }
        };
        run = world.newDatagramDriver()
                .open(new DatagramJob<>(
                        "conformance",
                        machine,
                        List.of(Endpoint.parse(address)),
                        BYTES_MAX,
                        senders::add,
                        Throwable::printStackTrace));
        run.begin();
    }

    static UdpSocket bind(Network.Host host, String address) {
        return host.call(world -> new UdpSocket(world, address));
    }

    /** Sends a datagram, and returns its source address as the receiver sees it, or empty if it does not arrive. */
    Optional<Endpoint> send(Endpoint to, int bytes, UdpSocket receiver) {
        run.command(new DatagramOutput.Send<>(0, to, new byte[bytes]));
        try {
            return Optional.ofNullable(receiver.senders.poll(SILENCE.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    String reaches(Endpoint to, UdpSocket receiver) {
        return send(to, 1, receiver).isPresent() ? "arrives" : "lost";
    }
}
