package dev.starling.internal.nat.stun;

import dev.starling.core.DatagramOutput;
import dev.starling.core.Env;
import dev.starling.core.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** A machine's surroundings in a test: keeps what is sent and told until it is taken. */
public final class Bench<E> implements Env<DatagramOutput<E>> {
    private final SplittableRandom random = new SplittableRandom(11);
    private final List<DatagramOutput<E>> outputs = new ArrayList<>();
    public long nowNs;

    public Bench() {}

    /** The sockets that were asked for since the last time. */
    public List<DatagramOutput.OpenSocket<E>> wanted() {
        List<DatagramOutput.OpenSocket<E>> wanted = new ArrayList<>();
        for (DatagramOutput<E> output : outputs) {
            if (output instanceof DatagramOutput.OpenSocket<E> open) {
                wanted.add(open);
            }
        }
        outputs.removeIf(output -> output instanceof DatagramOutput.OpenSocket<E>);
        return wanted;
    }

    @Override
    public long nowNs() {
        return nowNs;
    }

    @Override
    public long epochMs() {
        return 0;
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
        outputs.add(output);
    }

    /** What was sent since the last time. */
    public List<DatagramOutput.Send<E>> sent() {
        List<DatagramOutput.Send<E>> sent = new ArrayList<>();
        for (DatagramOutput<E> output : outputs) {
            if (output instanceof DatagramOutput.Send<E> send) {
                sent.add(send);
            }
        }
        outputs.removeIf(output -> output instanceof DatagramOutput.Send<E>);
        return sent;
    }

    /** What was told since the last time. */
    public List<E> told() {
        List<E> told = new ArrayList<>();
        for (DatagramOutput<E> output : outputs) {
            if (output instanceof DatagramOutput.Notify<E>(E event)) {
                told.add(event);
            }
        }
        outputs.removeIf(output -> output instanceof DatagramOutput.Notify<E>);
        return told;
    }
}
