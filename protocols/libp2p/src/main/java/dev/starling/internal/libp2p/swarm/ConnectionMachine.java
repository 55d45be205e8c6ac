package dev.starling.internal.libp2p.swarm;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.Machine;
import dev.starling.internal.libp2p.security.Secured;
import dev.starling.internal.libp2p.yamux.YamuxMachine;
import dev.starling.internal.libp2p.yamux.YamuxRejection;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Upgrades a byte stream to a connection with streams. The package documentation has a diagram of its layers.
 *
 * <p>The first input is {@link ConnectionInput.Begin}, followed by bytes and send credit from below. Streams can be opened after {@link
 * ConnectionOutput.Ready}; earlier requests are refused.
 */
public final class ConnectionMachine implements Machine<ConnectionInput, ConnectionOutput> {
    /** The failure code of a secure channel that ended without its close notification. */
    private static final String TRUNCATED = "truncated";
    /** js-libp2p aborts a connection on which more than ten streams arrive before it has finished its upgrade. */
    private static final int EARLY_STREAMS_MAX = 8;

    private final ConnectionSetup setup;
    private final YamuxMachine.Growth windows;
    private final ConnectionUpgrade upgrade;
    private final MultiplexedStreams multiplexed;
    /** The multiplexer, which is created after the handshake so that an unauthenticated peer costs little. */
    private @Nullable YamuxMachine yamux;

    private int earlyRoom;

    /** Creates a machine whose receive windows grow without a budget. */
    public ConnectionMachine(ConnectionSetup setup) {
        this(setup, YamuxMachine.Growth.UNLIMITED);
    }

    /**
     * Builds the stack, from the byte stream upwards.
     *
     * @param windows the memory budget within which receive windows grow
     */
    public ConnectionMachine(ConnectionSetup setup, YamuxMachine.Growth windows) {
        this.setup = setup;
        this.windows = windows;
        // 1. multistream-select chooses the security protocol.
        // 2. Noise or TLS authenticates the remote peer, and then encrypts everything above it.
        // 3. multistream-select chooses yamux, unless the handshake has done so.
        upgrade = new ConnectionUpgrade(setup, new UpgradeListener());
        // 4. Yamux divides the channel into streams.
        // 5. multistream-select chooses the protocol of each stream.
        multiplexed = new MultiplexedStreams(setup);
    }

    @Override
    public void handle(ConnectionInput input, Env<? super ConnectionOutput> env) {
        if (multiplexed.isClosed()) {
            multiplexed.handle(input, env);
            return;
        }
        switch (input) {
            case ConnectionInput.Begin() -> upgrade.begin(env);
            case ConnectionInput.FromBelow(ByteBuffer data) -> upgrade.fromBelow(new LayerInput.FromBelow(data), env);
            case ConnectionInput.EndBelow() -> upgrade.fromBelow(new LayerInput.EndBelow(), env);
            case ConnectionInput.Room(int bytes) -> {
                if (yamux == null) {
                    earlyRoom = (int) Math.min(Integer.MAX_VALUE, (long) earlyRoom + bytes);
                } else {
                    multiplexed.handle(input, secured(env));
                }
            }
            case ConnectionInput.Poll() -> {}
            case ConnectionInput.Tick() -> {
                upgrade.tick(env);
                multiplexed.handle(input, secured(env));
            }
            case ConnectionInput.Request request -> multiplexed.handle(request, secured(env));
        }
    }

    /** Returns the environment of the layers above the secure channel, whose bytes and whose end pass through that channel. */
    private Env<ConnectionOutput> secured(Env<? super ConnectionOutput> env) {
        return env.as(output -> {
            if (output instanceof ConnectionOutput.Down(ByteBuffer data)) {
                upgrade.down(data, env);
            } else if (output instanceof ConnectionOutput.Closed) {
                upgrade.close(env, () -> env.out(output));
            } else {
                env.out(output);
            }
        });
    }

    private final class UpgradeListener implements ConnectionUpgrade.Listener {
        @Override
        public void ready(Secured channel, String muxer, Env<? super ConnectionOutput> env) {
            yamux = new YamuxMachine(setup.dialer(), setup.yamux(), windows);
            if (upgrade.remoteAcceptsEarlyFin()) {
                multiplexed.allowEarlyFin();
            } else if (setup.dialer()) {
                multiplexed.limitEarlyStreams(EARLY_STREAMS_MAX);
            }
            multiplexed.start(channel, muxer, yamux, secured(env));
            multiplexed.handle(new ConnectionInput.Room(earlyRoom), secured(env));
        }

        @Override
        public void up(ByteBuffer data, Env<? super ConnectionOutput> env) {
            multiplexed.handle(new ConnectionInput.FromBelow(data), secured(env));
        }

        @Override
        public void end(Env<? super ConnectionOutput> env) {
            multiplexed.handle(new ConnectionInput.EndBelow(), secured(env));
        }

        @Override
        public void fail(String code, String reason, Env<? super ConnectionOutput> env) {
            if (yamux != null && yamux.goneAway() && code.equals(TRUNCATED)) {
                // js-libp2p sends a yamux GoAway but no TLS close_notify, so no data was truncated.
                end(env);
            } else {
                multiplexed.close(code, reason, secured(env));
            }
        }
    }

    @Override
    public long deadlineNs() {
        return multiplexed.isClosed() ? Env.NEVER : Math.min(upgrade.deadlineNs(), multiplexed.deadlineNs());
    }

    /** Returns the top layer, which knows the state of the streams. Its inputs must pass through this machine. */
    public MultiplexedStreams multiplexed() {
        return multiplexed;
    }

    /** Returns the number of inbound streams that were reset because too many were open. */
    public long refusedStreams() {
        return yamux == null ? 0 : yamux.rejected(YamuxRejection.TOO_MANY_STREAMS);
    }

    /** Returns the unused send credit from {@link ConnectionInput.Room}. */
    public long roomBytes() {
        return yamux == null ? earlyRoom : yamux.roomBytes();
    }

    /** Holds small frames back until {@link #uncork}, so that they share one encrypted record. */
    public void cork() {
        upgrade.cork();
    }

    /** Sends the frames that are held back, and holds no more. It must not be called during {@link #handle}. */
    public void uncork(Env<? super ConnectionOutput> env) {
        upgrade.uncork(env);
    }
}
