package dev.starling.internal.simulator.time;

import dev.starling.core.DatagramOutput;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A stack of machine outputs that wait to be performed. Performing an output may cause another machine to handle an
 * input. That machine's outputs go on top and are performed first.
 */
public final class OutputStack {
    private @Nullable DatagramOutput<?>[] outputs = new DatagramOutput<?>[16];
    private int size;

    public int size() {
        return size;
    }

    public void add(DatagramOutput<?> output) {
        if (size == outputs.length) {
            outputs = Arrays.copyOf(outputs, 2 * size);
        }
        outputs[size++] = output;
    }

    @Nullable
    public DatagramOutput<?> get(int index) {
        return outputs[index];
    }

    public void truncate(int to) {
        Arrays.fill(outputs, to, size, null);
        size = to;
    }
}
