package dev.starling.transfer;

import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.concurrent.MessageQueue;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.link.LoopEnv;
import dev.starling.peer.link.TextLink;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.wormhole.WormholeInput;
import dev.starling.wormhole.WormholeMachine;
import dev.starling.wormhole.WormholeOutput;
import dev.starling.wormhole.WormholePlan;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One session with a mailbox server. It runs a {@link WormholeMachine} on the host's event loop, and queues its events
 * for a blocking thread.
 */
final class Meeting implements AutoCloseable {
    private static final Duration GOOD_BYE = Duration.ofSeconds(5);

    private final ProtocolHost host;
    private final List<URI> addresses;
    /** The index of the address in use. It changes only when a connection fails to open. */
    private int current;
    /** Why each address has failed since the machine last asked for a connection. */
    private final List<String> failures = new ArrayList<>();

    private final WormholeMachine machine;
    private final LinkLoop.Timer timer;
    private final LoopEnv<WormholeOutput> env;
    private final MessageQueue<WormholeOutput> told;
    /** The current connection. Events of earlier connections are ignored. */
    private @Nullable Talk talk;

    private final Pending<Boolean> over;

    Meeting(ProtocolHost host, List<URI> addresses, WormholePlan plan) {
        this.host = host;
        this.addresses = addresses;
        machine = new WormholeMachine(plan);
        told = new MessageQueue<>(host);
        over = host.pending();
        env = new LoopEnv<>(host.home(), this::perform);
        timer = host.home().timer(() -> handle(new WormholeInput.Tick()));
        host.home().execute(this::connect);
    }

    // ---- on the host's event loop

    private void handle(WormholeInput input) {
        machine.handle(input, env.now());
        timer.at(machine.deadlineNs());
    }

    private void perform(WormholeOutput output) {
        switch (output) {
            case WormholeOutput.Connect connect -> connect();
            case WormholeOutput.Send(String text) -> {
                if (talk != null) {
                    talk.send(text);
                }
            }
            case WormholeOutput.Disconnect disconnect -> {
                if (talk != null) {
                    talk.end();
                }
                talk = null;
            }
            case WormholeOutput.Notice o -> told.put(o);
            case WormholeOutput.Named o -> told.put(o);
            case WormholeOutput.NobodyYet o -> told.put(o);
            case WormholeOutput.Agreed o -> told.put(o);
            case WormholeOutput.Heard o -> told.put(o);
            case WormholeOutput.Closed o -> end(o);
            case WormholeOutput.Failed o -> end(o);
        }
    }

    private void end(WormholeOutput last) {
        over.complete(true);
        told.put(last);
    }

    private void connect() {
        failures.clear();
        dial();
    }

    private void dial() {
        Talk made = new Talk();
        talk = made;
        try {
            made.begin(host.converse(addresses.get(current), made));
        } catch (PeerException refused) {
            host.home().execute(() -> made.over(String.valueOf(refused.getMessage())));
        }
    }

    /** One connection to the server. */
    private final class Talk implements TextLink.Handler {
        private @Nullable TextLink link;
        private volatile boolean opened;

        void begin(TextLink made) {
            link = made;
        }

        void send(String text) {
            if (link != null) {
                link.send(text);
            }
        }

        void end() {
            if (link != null) {
                link.close();
            }
        }

        private void now(WormholeInput input) {
            host.home().execute(() -> {
                if (talk == this) {
                    handle(input);
                }
            });
        }

        @Override
        public void opened() {
            opened = true;
            now(new WormholeInput.Connected());
        }

        @Override
        public void received(String text) {
            now(new WormholeInput.Received(text));
        }

        @Override
        public void closed(String reason) {
            host.home().execute(() -> over(reason));
        }

        private void over(String reason) {
            if (talk != this) {
                return;
            }
            talk = null;
            if (opened) {
                handle(new WormholeInput.Disconnected(reason));
                return;
            }
            failures.add(reason);
            current = (current + 1) % addresses.size();
            if (failures.size() < addresses.size()) {
                dial();
            } else {
                handle(new WormholeInput.Disconnected(String.join("; ", failures)));
            }
        }
    }

    // ---- for the blocking thread

    MessageQueue<WormholeOutput> told() {
        return told;
    }

    void say(Map<String, @Nullable Object> message) {
        host.home().execute(() -> handle(new WormholeInput.Say(message)));
    }

    /** Closes the mailbox, and waits a few seconds for earlier messages to reach the server. */
    @Override
    public void close() {
        host.home().execute(() -> handle(new WormholeInput.Close()));
        if (over.await(GOOD_BYE).isEmpty()) {
            // Otherwise the reading thread would wait until the server is back.
            told.put(new WormholeOutput.Closed());
        }
    }
}
