package dev.starling.internal.sockets.udp;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.core.Span;
import dev.starling.internal.host.errno.Errno;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Feeds inputs to a state machine one at a time, and performs the outputs of each in order. Confined to the loop's
 * thread.
 */
final class MachineRunner<C, E> implements SocketTable.Sink {
    private final Machine<DatagramInput<C>, DatagramOutput<E>> machine;
    private final Consumer<? super E> events;
    private final SocketTable sockets;
    private final Endpoint base;
    private final LoopOptions options;
    private final UdpCounters counts;
    private final WorldClock clock;
    private final Environment env = new Environment();
    private final List<DatagramOutput<E>> outputs = new ArrayList<>();
    private final ArrayDeque<DatagramInput<C>> answers = new ArrayDeque<>();
    private long deadlineNs;

    /**
     * Creates the runner.
     *
     * @param base the address on which additional sockets are opened
     */
    MachineRunner(
            Machine<DatagramInput<C>, DatagramOutput<E>> machine,
            Consumer<? super E> events,
            SocketTable sockets,
            Endpoint base,
            LoopOptions options,
            UdpCounters counts,
            WorldClock clock) {
        this.machine = machine;
        this.events = events;
        this.sockets = sockets;
        this.base = base;
        this.options = options;
        this.counts = counts;
        this.clock = clock;
        deadlineNs = machine.deadlineNs();
    }

    @Override
    public void received(int socket, Endpoint from, byte[] data) {
        feed(new DatagramInput.Received<>(socket, from, data));
    }

    /** Handles one input, performs its outputs, and reads the next deadline. */
    void feed(DatagramInput<C> input) {
        env.enter(clock.nowNs(), clock.epochMs());
        try {
            machine.handle(input, env);
        } finally {
            env.leave();
        }
        for (int i = 0; i < outputs.size(); i++) {
            perform(outputs.get(i));
        }
        outputs.clear();
        deadlineNs = machine.deadlineNs();
    }

    /** Feeds the results of earlier requests to open a socket. Requests that they cause wait for the next call. */
    void feedAnswers() {
        for (int waiting = answers.size(); waiting > 0; waiting--) {
            feed(answers.remove());
        }
    }

    /** Feeds a tick if the deadline has passed. */
    void tick() {
        if (deadlineNs <= clock.nowNs()) {
            feed(new DatagramInput.Tick<>());
        }
    }

    /** Returns the time until the machine has work: 0 if it has some now, or {@link Env#NEVER}. */
    long idleNs() {
        if (!answers.isEmpty()) {
            return 0;
        }
        return deadlineNs == Env.NEVER ? Env.NEVER : Math.max(0, deadlineNs - clock.nowNs());
    }

    private void perform(DatagramOutput<E> output) {
        switch (output) {
            case DatagramOutput.Send<E>(int socket, Endpoint to, byte[] data) -> sockets.send(socket, to, data);
            case DatagramOutput.OpenSocket<E>(int socket, int port) -> answers.add(open(socket, port));
            case DatagramOutput.CloseSocket<E>(int socket) -> sockets.close(socket);
            case DatagramOutput.Notify<E>(E event) -> events.accept(event);
        }
    }

    private DatagramInput<C> open(int number, int port) {
        return opened(
                number,
                () -> sockets.open(
                        number, new Endpoint(base.ip(), port), options.otherBufferBytes(), /* listening= */ false));
    }

    /** Joins a multicast group. The result is queued like that of {@link DatagramOutput.OpenSocket}. */
    void join(int number, String interfaceName, Endpoint group) {
        answers.add(opened(number, () -> sockets.join(number, interfaceName, group)));
    }

    private interface Opening {
        Endpoint open() throws IOException;
    }

    private DatagramInput<C> opened(int number, Opening opening) {
        try {
            return new DatagramInput.SocketOpened<>(number, opening.open());
        } catch (IOException e) {
            counts.add(UdpCounter.SOCKET_FAILED);
            return new DatagramInput.SocketFailed<>(number, Errno.describe(e));
        }
    }

    /**
     * The machine's environment. It rejects outputs outside a call to handle, because they would never be performed.
     */
    private final class Environment implements Env<DatagramOutput<E>> {
        private final RandomGenerator random = new BufferedSecureRandom();
        private long nowNs;
        private long epochMs;
        private boolean handling;

        void enter(long now, long epoch) {
            nowNs = now;
            epochMs = epoch;
            handling = true;
        }

        void leave() {
            handling = false;
        }

        @Override
        public long nowNs() {
            return nowNs;
        }

        @Override
        public long epochMs() {
            return epochMs;
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        @Override
        public Span span() {
            return Span.NONE;
        }

        @Override
        public void out(DatagramOutput<E> output) {
            if (!handling) {
                throw new IllegalStateException("an Env is valid only during handle");
            }
            outputs.add(output);
        }
    }
}
