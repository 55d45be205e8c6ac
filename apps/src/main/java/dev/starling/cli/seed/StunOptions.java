package dev.starling.cli.seed;

import dev.starling.cli.address.UdpAddress;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Worlds;
import dev.starling.cli.session.PeerSession;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Machine;
import dev.starling.peer.link.DatagramJob;
import dev.starling.peer.link.DatagramRun;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** Whether and where a seed answers STUN: at one address or two, at a port and the next one. */
public final class StunOptions {
    public static final int PORT = 3478;
    private static final int PORT_MAX = 65_535;
    private static final int DATAGRAM_BYTES_MAX = 2048;

    @Option(
            names = "--stun",
            order = 20,
            description =
                    "Also answer STUN, for 'starling netcheck' and others, at the seed's address, ports 3478 and 3479.")
    private boolean wanted;

    @Option(
            names = "--stun-listen",
            paramLabel = "ADDR",
            order = 21,
            converter = UdpAddress.Converter.class,
            description =
                    "Answer STUN there and at the next port instead. Twice, with two addresses of this machine and the"
                            + " same port, it tells askers also which strangers their NAT lets in.")
    private List<UdpAddress> listen = new ArrayList<>();

    StunOptions() {}

    /**
     * The sockets of a server in its order; empty where none is wanted.
     *
     * @param also whether something else needs them
     */
    List<Endpoint> sockets(CliCommand command, Endpoint seed, boolean also) {
        Worlds worlds = command.shell().worlds();
        if (!wanted && !also && listen.isEmpty()) {
            return List.of();
        }
        List<Endpoint> all = listen.isEmpty()
                ? List.of(new Endpoint(seed.ip(), PORT))
                : listen.stream().map(address -> address.endpoint(worlds)).toList();
        Endpoint first = all.getFirst();
        if (first.port() == PORT_MAX) {
            throw command.usage("--stun-listen takes the next port as well, and there is none after 65535");
        }
        if (all.size() > 2 || (all.size() == 2 && !areTwo(first, all.getLast()))) {
            throw command.usage(
                    "--stun-listen is given once, or twice with two addresses of one family and the same port,"
                            + " such as 192.0.2.1:3478 and 192.0.2.2:3478");
        }
        List<Endpoint> sockets = new ArrayList<>();
        for (Endpoint each : all) {
            sockets.add(each);
            sockets.add(new Endpoint(each.ip(), each.port() == 0 ? 0 : each.port() + 1));
        }
        if (seed.port() != 0 && sockets.contains(seed)) {
            throw command.usage("the seed's port " + seed.port() + " is one of the two at which it answers STUN;"
                    + " choose another with --listen, or with --stun-listen");
        }
        return sockets;
    }

    private static boolean areTwo(Endpoint one, Endpoint other) {
        return one.port() == other.port()
                && one.port() != 0
                && one.ip().v4() == other.ip().v4()
                && !one.ip().equals(other.ip())
                && !one.ip().isAny()
                && !other.ip().isAny();
    }

    /** Answers from now on until the session's end; returns where. */
    static List<Endpoint> serve(
            PeerSession session, List<Endpoint> sockets, Machine<DatagramInput<Void>, DatagramOutput<Void>> server) {
        if (sockets.isEmpty()) {
            return List.of();
        }
        DatagramRun<Void> run = session.world()
                .datagrams()
                .open(new DatagramJob<>(
                        "stun",
                        server,
                        sockets,
                        DATAGRAM_BYTES_MAX,
                        nothing -> {},
                        broken -> session.stop().because(new CommandFailed("the STUN server has ended: " + broken))));
        run.begin();
        List<Endpoint> bound = new ArrayList<>();
        for (int socket = 0; socket < sockets.size(); socket++) {
            bound.add(run.local(socket));
        }
        return bound;
    }
}
