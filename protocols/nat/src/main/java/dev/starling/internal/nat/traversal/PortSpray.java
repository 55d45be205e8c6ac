package dev.starling.internal.nat.traversal;

import dev.starling.internal.nat.behavior.Allocation;
import java.util.random.RandomGenerator;

/**
 * The probes that one side sends when at least one external port is unknown, each given by a local socket and a remote
 * port. Both sides derive their probes from the same two {@link NatProfile}s, so that they match. The caller chooses the
 * content and the pacing.
 *
 * <pre>
 *   ports that the hard NAT chooses from   sockets behind it    ports that the other side opens    success rate
 *   any of 64,512                          535                  535                                98.8 %
 *   a block of 8,192 … 16,384              128                  512                                98.3 %
 *   a block of 2,048 … 4,096               64                   256                                98.4 %
 *   sequential                             16                   the next 64                        nearly 100 %
 *   both sequential                        64 each              one each                           nearly 100 %
 *   both in a block of 2,048               2 each, 1,536 ports for each                            89 %
 * </pre>
 */
public final class PortSpray {
    /** One probe: the index of the local socket within the spray, and the remote port. */
    public record Probe(int socket, int port) {}

    private static final int MANY = 535;
    private static final int SEQUENTIAL_SOCKETS = 16;
    private static final int SEQUENTIAL_PORTS = 64;
    /**
     * The target lies in the middle of the ports that both sides will use, because other flows behind the NAT advance
     * the sequence.
     */
    private static final int SEQUENTIAL_OFFSET = 32;

    private static final int BLOCK_SOCKETS = 2;
    /**
     * The number of probes as a multiple of the geometric mean of both block sizes. The success rate is 1 − e^(−1.5²),
     * or 89 %.
     */
    private static final double BLOCK_PROBE_FACTOR = 1.5;

    private final int sockets;
    private final int probes;
    private final int knownPort;
    private final int next;
    private final int step;
    private final RandomPorts[] random;
    private int sent;

    private PortSpray(int sockets, int probes, int knownPort, int next, int step, RandomPorts... random) {
        this.sockets = sockets;
        this.probes = probes;
        this.knownPort = knownPort;
        this.next = next;
        this.step = step;
        this.random = random;
    }

    /**
     * Returns the probes for a strategy. A strategy without a burst has no probes.
     *
     * @param remotePort the remote peer's port as the reflectors observed it
     */
    public static PortSpray of(TraversalStrategy strategy, NatProfile own, NatProfile remote, int remotePort) {
        return switch (strategy) {
            case DIRECT, RELAY -> new PortSpray(0, 0, 0, 0, 0);
            case MANY_SOCKETS -> {
                int sockets = own.step() != 0 ? SEQUENTIAL_SOCKETS : sockets(own.choices());
                yield new PortSpray(sockets, sockets, remotePort, 0, 0);
            }
            case OPEN_PORTS ->
                remote.step() != 0
                        ? new PortSpray(1, SEQUENTIAL_PORTS, 0, remote.lastPort(), remote.step())
                        : new PortSpray(1, ports(remote.choices()), 0, 0, 0, range(remote));
            case NEXT_PORTS -> {
                int targetPort = clampPort(remote.lastPort() + SEQUENTIAL_OFFSET * remote.step());
                yield new PortSpray(SEQUENTIAL_PORTS, SEQUENTIAL_PORTS, targetPort, 0, 0);
            }
            case SMALL_BLOCKS -> {
                double mean = Math.sqrt((double) own.choices() * remote.choices());
                int probes = (int) Math.min(BLOCK_PROBE_FACTOR * mean, BLOCK_SOCKETS * (double) remote.choices());
                yield new PortSpray(BLOCK_SOCKETS, probes, 0, 0, 0, range(remote), range(remote));
            }
        };
    }

    private static RandomPorts range(NatProfile remote) {
        return remote.allocation().orElse(null) instanceof Allocation.Block(int low, int high)
                ? new RandomPorts(low, high)
                : new RandomPorts();
    }

    /** Returns the number of sockets to use behind a NAT that chooses from this many ports. */
    private static int sockets(int choices) {
        return choices > Allocation.BLOCK_MAX ? MANY : choices > 4096 ? 128 : 64;
    }

    /** Returns the number of ports that the other side opens towards such a NAT. */
    private static int ports(int choices) {
        return choices > Allocation.BLOCK_MAX ? MANY : Math.min(choices, choices > 4096 ? 512 : 256);
    }

    private static int clampPort(int port) {
        return Math.clamp(port, 1, 65_535);
    }

    /** Returns the number of sockets needed. */
    public int sockets() {
        return sockets;
    }

    /** Returns the maximum number of probes. */
    public int probes() {
        return probes;
    }

    /** Returns whether all probes have been sent. */
    public boolean isOver() {
        return sent == probes;
    }

    /**
     * Returns the next probe.
     *
     * @throws IllegalStateException if the spray {@link #isOver}
     */
    public Probe next(RandomGenerator generator) {
        if (isOver()) {
            throw new IllegalStateException("all " + probes + " probes have already been sent");
        }
        int socket = sent++ % sockets;
        if (random.length > 0) {
            return new Probe(socket, random[socket].next(generator));
        }
        return new Probe(socket, knownPort != 0 ? knownPort : clampPort(next + sent * step));
    }
}
