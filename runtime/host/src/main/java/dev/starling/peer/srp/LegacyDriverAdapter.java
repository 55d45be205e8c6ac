package dev.starling.peer.srp;

import dev.starling.core.Endpoint;
import dev.starling.peer.host.PeerDriver;
import dev.starling.peer.host.WorldDriver;
import dev.starling.peer.link.DatagramRun;
import dev.starling.peer.link.LocalNetwork;
import dev.starling.srp.SrpCommand;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a driver of the first release, which runs the machine itself
 * ({@link dev.starling.peer.host.PeerHost#machine()}).
 */
@SuppressWarnings("deprecation")
record LegacyDriverAdapter(PeerDriver driver) implements DatagramRun<SrpCommand> {
    /** Returns the adapter, or null if the world runs machines through {@link WorldDriver#datagrams()}. */
    static @Nullable LegacyDriverAdapter of(WorldDriver driver) {
        return driver instanceof PeerDriver legacy ? new LegacyDriverAdapter(legacy) : null;
    }

    @Override
    public void begin() {}

    @Override
    public boolean command(SrpCommand command) {
        return driver.command(command);
    }

    @Override
    public void onLoop(Runnable task) {
        driver.onLoop(task);
    }

    @Override
    public Endpoint local(int socket) {
        return driver.localEndpoint();
    }

    @Override
    public void join(int socket, LocalNetwork network, Endpoint group) {
        throw new UnsupportedOperationException("the Stream Relay Protocol has no multicast groups");
    }

    @Override
    public void leave(int socket) {}

    @Override
    public SortedMap<String, Long> counters() {
        return driver.counters();
    }

    @Override
    public void close() {}
}
