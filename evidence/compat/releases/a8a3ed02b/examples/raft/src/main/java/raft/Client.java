package raft;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.rpc.RpcException;
import java.time.Duration;
import java.util.List;

/** Sends a command to the servers in turn until one returns its result, and then stays with that server. It is not thread-safe. */
public final class Client {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration BACKOFF = Duration.ofMillis(200);

    private final World world;
    private final Peer peer;
    private final List<PeerId> servers;
    private int server;

    public Client(World world, Peer peer, List<PeerId> servers) {
        this.world = world;
        this.peer = peer;
        this.servers = servers;
    }

    /** Returns the counter's value. */
    public int get() {
        return run(Counter.GET);
    }

    /** Adds one, and returns the new value. Each client process needs its own session, in which the sequence numbers increase. */
    public int add(int session, int sequence) {
        return run("add:" + session + ":" + sequence);
    }

    private int run(String command) {
        if (!Counter.CLIENT_COMMAND.matcher(command).matches()) {
            throw new IllegalArgumentException(command + " is invalid; use numbers from 0 to 999,999,999");
        }
        while (true) {
            try {
                String response = Messages.CLIENT.call(peer, servers.get(server), command, TIMEOUT);
                if (!response.equals(Messages.RETRY)) {
                    return Integer.parseInt(response);
                }
            } catch (PeerException | RpcException e) {
                // The command may have been applied, but it is safe to repeat.
            }
            server = (server + 1) % servers.size();
            world.sleep(BACKOFF);
        }
    }
}
