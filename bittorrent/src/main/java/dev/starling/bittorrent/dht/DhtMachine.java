package dev.starling.bittorrent.dht;

import dev.starling.bittorrent.Bencoded;
import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import java.util.List;

/** The state machine of a Mainline DHT node. */
public final class DhtMachine implements Machine<DatagramInput<DhtWish>, DatagramOutput<DhtNews>> {
    private static final int VALUES_MAX = 1_000;

    private final DhtTable table;
    private final DhtTable tableV6;
    private final DhtNetwork network;
    private final DhtNetwork networkV6;

    /**
     * Creates a node with empty routing tables.
     *
     * @param id a random id of 20 bytes, used until the external address is known (BEP 42)
     * @param secret the key for announce tokens
     * @param privateAddresses whether to accept private and loopback addresses from other nodes
     */
    public DhtMachine(Bytes id, Bytes secret, boolean privateAddresses) {
        table = new DhtTable(id);
        tableV6 = new DhtTable(id);
        network = new DhtNetwork(true, table, new Visitors(true, table, tableV6, secret.toArray()), privateAddresses);
        networkV6 =
                new DhtNetwork(false, tableV6, new Visitors(false, table, tableV6, secret.toArray()), privateAddresses);
    }

    /** Returns the number of nodes in the routing tables. */
    public int size() {
        return table.size() + tableV6.size();
    }

    @Override
    public long deadlineNs() {
        return Math.min(network.deadlineNs(), networkV6.deadlineNs());
    }

    @Override
    public void handle(DatagramInput<DhtWish> input, Env<? super DatagramOutput<DhtNews>> env) {
        network.helping = networkV6.isLonely();
        networkV6.helping = network.isLonely();
        switch (input) {
            case DatagramInput.Command<DhtWish> in -> wish(in.command(), env);
            case DatagramInput.Received<DhtWish> in -> {
                boolean v4 = in.from().ip().v4();
                try {
                    Bencoded message = Bencoded.read(in.data(), VALUES_MAX);
                    meet((v4 ? network : networkV6).received(in, message, env), env);
                } catch (IllegalArgumentException nonsense) {
                    // Malformed datagrams are ignored.
                }
            }
            case DatagramInput.Tick<DhtWish> in -> {
                network.tick(env);
                networkV6.tick(env);
            }
            case DatagramInput.SocketOpened<DhtWish> in -> {}
            case DatagramInput.SocketFailed<DhtWish> in -> {}
        }
    }

    private void wish(DhtWish wish, Env<? super DatagramOutput<DhtNews>> env) {
        switch (wish) {
            case DhtWish.Meet meet -> meet(meet.nodes(), env);
            case DhtWish.Seek seek -> {
                network.seek(seek.infoHash(), seek.port(), env);
                networkV6.seek(seek.infoHash(), seek.port(), env);
            }
            case DhtWish.OnlyRead only -> {
                network.onlyReads = true;
                networkV6.onlyReads = true;
            }
            case DhtWish.Forget forget -> {
                network.forget(forget.infoHash());
                networkV6.forget(forget.infoHash());
            }
        }
    }

    private void meet(List<Endpoint> nodes, Env<? super DatagramOutput<DhtNews>> env) {
        for (boolean v4 : new boolean[] {true, false}) {
            List<Endpoint> own = nodes.stream().filter(at -> at.ip().v4() == v4).toList();
            if (!own.isEmpty()) {
                (v4 ? network : networkV6).meet(own, env);
            }
        }
    }
}
