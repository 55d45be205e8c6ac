package dev.starling.nat.traversal;

import dev.starling.nat.Allocation;
import java.util.random.RandomGenerator;

/**
 * The shots of one side at another whose port, or whose own, nobody knows: from which socket, and to which port. Both sides make theirs
 * of the same two {@link Facing}s, so that they fit together. What is shot, and at what pace, is the user's.
 *
 * <pre>
 *   ports that a hard NAT chooses among    sockets behind it    ports that the other side opens    they meet in
 *   any of 64,512                          535                  535                                98.8 %
 *   a block of 8,192 … 16,384              128                  512                                98.3 %
 *   a block of 2,048 … 4,096               64                   256                                98.4 %
 *   one after another                      16                   the next 64                        nearly all
 *   both one after another                 64 each              one each                           nearly all
 *   both of a block of 2,048               2 each, 1,536 ports for each                            89 %
 * </pre>
 */
public final class Spray {
    /** A datagram to send, from the socket of this place among those of the spray. */
    public record Shot(int socket, int port) {}

    private static final int MANY = 535;
    private static final int IN_ORDER_SOCKETS = 16;
    private static final int IN_ORDER_PORTS = 64;
    /** In the middle of what both sides come by: flows of the household push the ports on. */
    private static final int IN_ORDER_AIM = 32;

    private static final int BLOCK_SOCKETS = 2;
    /** Of the ports of both blocks' mean size; 1 − e^(−1.5²) is 89 %. */
    private static final double BLOCK_SHARE = 1.5;

    private final int sockets;
    private final int shots;
    private final int knownPort;
    private final int next;
    private final int step;
    private final RandomPorts[] random;
    private int fired;

    private Spray(int sockets, int shots, int knownPort, int next, int step, RandomPorts... random) {
        this.sockets = sockets;
        this.shots = shots;
        this.knownPort = knownPort;
        this.next = next;
        this.step = step;
        this.random = random;
    }

    /**
     * What an approach takes; nothing for one that is no burst.
     *
     * @param remotePort where reflectors see the other side
     */
    public static Spray of(Approach approach, Facing own, Facing remote, int remotePort) {
        return switch (approach) {
            case DIRECT, RELAY -> new Spray(0, 0, 0, 0, 0);
            case MANY_SOCKETS -> {
                int sockets = own.step() != 0 ? IN_ORDER_SOCKETS : sockets(own.choices());
                yield new Spray(sockets, sockets, remotePort, 0, 0);
            }
            case OPEN_PORTS ->
                remote.step() != 0
                        ? new Spray(1, IN_ORDER_PORTS, 0, remote.lastPort(), remote.step())
                        : new Spray(1, ports(remote.choices()), 0, 0, 0, range(remote));
            case NEXT_PORTS -> {
                int aim = wrapped(remote.lastPort() + IN_ORDER_AIM * remote.step());
                yield new Spray(IN_ORDER_PORTS, IN_ORDER_PORTS, aim, 0, 0);
            }
            case SMALL_BLOCKS -> {
                double mean = Math.sqrt((double) own.choices() * remote.choices());
                int shots = (int) Math.min(BLOCK_SHARE * mean, BLOCK_SOCKETS * (double) remote.choices());
                yield new Spray(BLOCK_SOCKETS, shots, 0, 0, 0, range(remote), range(remote));
            }
        };
    }

    private static RandomPorts range(Facing remote) {
        return remote.allocation().orElse(null) instanceof Allocation.Block(int low, int high)
                ? new RandomPorts(low, high)
                : new RandomPorts();
    }

    /** How many sockets behind a NAT with so many choices. */
    private static int sockets(int choices) {
        return choices > Allocation.BLOCK_MAX ? MANY : choices > 4096 ? 128 : 64;
    }

    /** And how many ports others then open there. */
    private static int ports(int choices) {
        return choices > Allocation.BLOCK_MAX ? MANY : Math.min(choices, choices > 4096 ? 512 : 256);
    }

    private static int wrapped(int port) {
        return Math.clamp(port, 1, 65_535);
    }

    /** How many sockets it takes. */
    public int sockets() {
        return sockets;
    }

    /** How many datagrams it takes at most. */
    public int shots() {
        return shots;
    }

    /** Whether nothing is left to send. */
    public boolean isOver() {
        return fired == shots;
    }

    /**
     * What to send next.
     *
     * @throws IllegalStateException when {@link #isOver}
     */
    public Shot next(RandomGenerator chance) {
        if (isOver()) {
            throw new IllegalStateException("all " + shots + " have been sent");
        }
        int socket = fired++ % sockets;
        if (random.length > 0) {
            return new Shot(socket, random[socket].next(chance));
        }
        return new Shot(socket, knownPort != 0 ? knownPort : wrapped(next + fired * step));
    }
}
