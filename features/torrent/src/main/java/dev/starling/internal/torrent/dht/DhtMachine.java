package dev.starling.internal.torrent.dht;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.torrent.metainfo.Bencoded;
import java.util.List;

/** The state machine of a Mainline DHT node. */
public final class DhtMachine implements Machine<DatagramInput<DhtCommand>, DatagramOutput<DhtEvent>> {
    private static final int VALUES_MAX = 1_000;

    private final RoutingTable table;
    private final RoutingTable tableV6;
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
        table = new RoutingTable(id);
        tableV6 = new RoutingTable(id);
        network =
                new DhtNetwork(true, table, new QueryHandler(true, table, tableV6, secret.toArray()), privateAddresses);
        networkV6 = new DhtNetwork(
                false, tableV6, new QueryHandler(false, table, tableV6, secret.toArray()), privateAddresses);
    }

    @Override
    public long deadlineNs() {
        return Math.min(network.deadlineNs(), networkV6.deadlineNs());
    }

    @Override
    public void handle(DatagramInput<DhtCommand> input, Env<? super DatagramOutput<DhtEvent>> env) {
        network.wantsOtherFamily = networkV6.needsNodes();
        networkV6.wantsOtherFamily = network.needsNodes();
        switch (input) {
            case DatagramInput.Command<DhtCommand> in -> command(in.command(), env);
            case DatagramInput.Received<DhtCommand> in -> {
                boolean v4 = in.from().ip().v4();
                try {
                    Bencoded message = Bencoded.read(in.data(), VALUES_MAX);
                    bootstrap((v4 ? network : networkV6).received(in, message, env), env);
                } catch (IllegalArgumentException malformed) {
                    // Malformed datagrams are ignored.
                }
            }
            case DatagramInput.Tick<DhtCommand> in -> {
                network.tick(env);
                networkV6.tick(env);
            }
            case DatagramInput.SocketOpened<DhtCommand> in -> {}
            case DatagramInput.SocketFailed<DhtCommand> in -> {}
        }
    }

    private void command(DhtCommand command, Env<? super DatagramOutput<DhtEvent>> env) {
        switch (command) {
            case DhtCommand.AddNodes meet -> bootstrap(meet.nodes(), env);
            case DhtCommand.Seek seek -> {
                network.seek(seek.infoHash(), seek.port(), env);
                networkV6.seek(seek.infoHash(), seek.port(), env);
            }
            case DhtCommand.ReadOnly only -> {
                network.readOnly = true;
                networkV6.readOnly = true;
            }
            case DhtCommand.Forget forget -> {
                network.forget(forget.infoHash());
                networkV6.forget(forget.infoHash());
            }
        }
    }

    private void bootstrap(List<Endpoint> nodes, Env<? super DatagramOutput<DhtEvent>> env) {
        for (boolean v4 : new boolean[] {true, false}) {
            List<Endpoint> own = nodes.stream().filter(at -> at.ip().v4() == v4).toList();
            if (!own.isEmpty()) {
                (v4 ? network : networkV6).bootstrap(own, env);
            }
        }
    }
}
