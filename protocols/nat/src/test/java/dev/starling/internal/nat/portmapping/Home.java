package dev.starling.internal.nat.portmapping;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Span;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** A machine beside a router that a test makes up, under a clock of their own; answers take a millisecond. */
final class Home implements Env<DatagramOutput<PortMappingEvent>> {
    static final IpAddress ROUTER = IpAddress.parse("192.168.1.1");
    static final IpAddress SELF = IpAddress.parse("192.168.1.20");
    private static final long MILLISECOND = 1_000_000;

    /** What the router does with what comes for a port of its own: as many answers as it likes. */
    interface Router {
        List<byte[]> datagram(int port, byte[] data, long nowNs);

        /** Over TCP; empty does not answer. */
        default byte[] call(int port, byte[] request) {
            return new byte[0];
        }
    }

    private record Due(long atNs, int order, Runnable task) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            return atNs != other.atNs ? Long.compare(atNs, other.atNs) : Integer.compare(order, other.order);
        }
    }

    final List<PortMappingEvent> events = new ArrayList<>();
    final PortMappingMachine machine = new PortMappingMachine(PortMappingConfig.of(ROUTER, SELF));
    Router router;
    private final PriorityQueue<Due> queue = new PriorityQueue<>();
    private final List<DatagramOutput<PortMappingEvent>> outputs = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(7);
    private long nowNs = MILLISECOND;
    private int order;

    Home(Router router) {
        this.router = router;
        give(new DatagramInput.SocketOpened<>(0, new Endpoint(SELF, 50_000)));
    }

    private void later(Runnable task) {
        queue.add(new Due(nowNs + MILLISECOND, order++, task));
    }

    void tell(PortMappingCommand command) {
        give(new DatagramInput.Command<>(command));
    }

    void received(Endpoint from, byte[] data) {
        give(new DatagramInput.Received<>(0, from, data));
    }

    private void give(DatagramInput<PortMappingCommand> input) {
        machine.handle(input, this);
        List<DatagramOutput<PortMappingEvent>> done = List.copyOf(outputs);
        outputs.clear();
        for (DatagramOutput<PortMappingEvent> output : done) {
            switch (output) {
                case DatagramOutput.Send<PortMappingEvent>(int socket, Endpoint to, byte[] data) -> {
                    if (!to.ip().equals(ROUTER) && !to.equals(UpnpMessages.MULTICAST_GROUP)) {
                        throw new AssertionError("somebody else is asked: " + to);
                    }
                    router.datagram(to.port(), data, nowNs)
                            .forEach(answer -> later(() -> received(new Endpoint(ROUTER, to.port()), answer)));
                }
                case DatagramOutput.Notify<PortMappingEvent>(
                        PortMappingEvent.Call(long number, int port, Bytes request)) -> {
                    byte[] answer = router.call(port, request.toArray());
                    if (answer.length > 0) {
                        later(() -> tell(new PortMappingCommand.Answered(number, Bytes.of(answer))));
                    }
                }
                case DatagramOutput.Notify<PortMappingEvent>(PortMappingEvent event) -> events.add(event);
                case DatagramOutput.OpenSocket<PortMappingEvent> none -> throw new AssertionError(none);
                case DatagramOutput.CloseSocket<PortMappingEvent> none -> throw new AssertionError(none);
            }
        }
    }

    void run(Duration duration) {
        long untilNs = nowNs + duration.toNanos();
        while (true) {
            long tickNs = machine.deadlineNs();
            Due next = queue.peek();
            long nextNs = Math.min(tickNs, next == null ? NEVER : next.atNs);
            if (nextNs > untilNs) {
                nowNs = untilNs;
                return;
            }
            nowNs = Math.max(nowNs, nextNs);
            if (next != null && next.atNs <= tickNs) {
                queue.remove().task.run();
            } else {
                give(new DatagramInput.Tick<>());
            }
        }
    }

    /** Events of one kind, in order. */
    <T extends PortMappingEvent> List<T> told(Class<T> kind) {
        return events.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    @Override
    public long nowNs() {
        return nowNs;
    }

    @Override
    public long epochMs() {
        return nowNs / MILLISECOND;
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
    public void out(DatagramOutput<PortMappingEvent> output) {
        outputs.add(output);
    }
}
