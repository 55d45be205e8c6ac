package dev.starling.internal.programs.wasm;

import com.dylibso.chicory.runtime.ConstantEvaluators;
import com.dylibso.chicory.runtime.Instance;
import com.dylibso.chicory.runtime.Memory;
import com.dylibso.chicory.runtime.WasmRuntimeException;
import com.dylibso.chicory.wasm.types.ActiveDataSegment;
import com.dylibso.chicory.wasm.types.DataSegment;
import com.dylibso.chicory.wasm.types.MemoryLimits;
import com.dylibso.chicory.wasm.types.PassiveDataSegment;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A program's linear memory in a single array, which the JIT compiler optimizes well. The array may be longer than the
 * memory.
 */
@SuppressWarnings("removal") // The interface still requires its deprecated methods for threads.
final class ArrayMemory implements Memory {
    private static final VarHandle INT = view(int[].class);
    private static final VarHandle LONG = view(long[].class);
    private static final VarHandle SHORT = view(short[].class);
    private static final VarHandle FLOAT = view(float[].class);
    private static final VarHandle DOUBLE = view(double[].class);
    private static final DataSegment GONE = new PassiveDataSegment(new byte[0]);

    private final int first;
    private final int last;
    private byte[] bytes;
    private int size;
    private DataSegment[] data = {};

    ArrayMemory(MemoryLimits limits) {
        first = limits.initialPages();
        last = limits.maximumPages();
        size = first * PAGE_SIZE;
        bytes = new byte[size];
    }

    private static VarHandle view(Class<?> array) {
        return MethodHandles.byteArrayViewVarHandle(array, ByteOrder.LITTLE_ENDIAN);
    }

    private static WasmRuntimeException outside() {
        return new WasmRuntimeException("out of bounds memory access");
    }

    private static void check(int all, int from, int length) {
        if (from < 0 || length < 0 || from > all - length) {
            throw outside();
        }
    }

    /** Checks the upper bound of an access. The array itself rejects a negative address. */
    private int inside(int at, int length) {
        if (at > size - length) {
            throw outside();
        }
        return at;
    }

    @Override
    public int pages() {
        return size / PAGE_SIZE;
    }

    @Override
    public int grow(int pages) {
        int before = pages();
        if (pages < 0 || pages > last - before) {
            return -1;
        }
        size = (before + pages) * PAGE_SIZE;
        if (size > bytes.length) {
            // C and Rust grow memory one page at a time, so the capacity doubles to avoid quadratic copying.
            bytes = Arrays.copyOf(bytes, Math.clamp(2L * bytes.length, size, last * PAGE_SIZE));
        }
        return before;
    }

    @Override
    public int initialPages() {
        return first;
    }

    @Override
    public int maximumPages() {
        return last;
    }

    @Override
    public boolean shared() {
        return false;
    }

    @Override
    public Object lock(int address) {
        throw new UnsupportedOperationException("the sandbox does not support threads");
    }

    @Override
    public int waitOn(int address, int expected, long timeout) {
        throw new UnsupportedOperationException("the sandbox does not support threads");
    }

    @Override
    public int waitOn(int address, long expected, long timeout) {
        throw new UnsupportedOperationException("the sandbox does not support threads");
    }

    @Override
    public int notify(int address, int maxThreads) {
        throw new UnsupportedOperationException("the sandbox does not support threads");
    }

    @Override
    public void initialize(Instance instance, DataSegment[] segments) {
        if (segments == null) {
            return;
        }
        data = segments.clone();
        for (int i = 0; i < data.length; i++) {
            if (data[i] instanceof ActiveDataSegment active) {
                long at = ConstantEvaluators.computeConstantValue(instance, active.offsetInstructions())[0];
                write((int) at, active.data(), 0, active.data().length);
                data[i] = GONE;
            }
        }
    }

    @Override
    public void initPassiveSegment(int segment, int to, int from, int length) {
        write(to, data[segment].data(), from, length);
    }

    @Override
    public void drop(int segment) {
        data[segment] = GONE;
    }

    @Override
    public void write(int to, byte[] source, int from, int length) {
        check(source.length, from, length);
        check(size, to, length);
        System.arraycopy(source, from, bytes, to, length);
    }

    @Override
    public byte[] readBytes(int from, int length) {
        check(size, from, length);
        return Arrays.copyOfRange(bytes, from, from + length);
    }

    @Override
    public void fill(byte value, int from, int to) {
        check(size, from, to - from);
        Arrays.fill(bytes, from, to, value);
    }

    @Override
    public void copy(int to, int from, int length) {
        check(size, from, length);
        check(size, to, length);
        System.arraycopy(bytes, from, bytes, to, length);
    }

    @Override
    public void zero() {
        Arrays.fill(bytes, (byte) 0);
    }

    @Override
    public byte read(int at) {
        try {
            return bytes[inside(at, 1)];
        } catch (IndexOutOfBoundsException e) {
            throw outside();
        }
    }

    @Override
    public void writeByte(int at, byte value) {
        try {
            bytes[inside(at, 1)] = value;
        } catch (IndexOutOfBoundsException e) {
            throw outside();
        }
    }

    @Override
    public int readInt(int at) {
        try {
            return (int) INT.get(bytes, inside(at, Integer.BYTES));
        } catch (IndexOutOfBoundsException e) {
            throw outside();
        }
    }

    @Override
    public void writeI32(int at, int value) {
        try {
            INT.set(bytes, inside(at, Integer.BYTES), value);
        } catch (IndexOutOfBoundsException e) {
            throw outside();
        }
    }

    @Override
    public long readLong(int at) {
        try {
            return (long) LONG.get(bytes, inside(at, Long.BYTES));
        } catch (IndexOutOfBoundsException e) {
            throw outside();
        }
    }

    @Override
    public void writeLong(int at, long value) {
        try {
            LONG.set(bytes, inside(at, Long.BYTES), value);
        } catch (IndexOutOfBoundsException e) {
            throw outside();
        }
    }

    @Override
    public short readShort(int at) {
        try {
            return (short) SHORT.get(bytes, inside(at, Short.BYTES));
        } catch (IndexOutOfBoundsException e) {
            throw outside();
        }
    }

    @Override
    public long readU16(int at) {
        return readShort(at) & 0xffff;
    }

    @Override
    public void writeShort(int at, short value) {
        try {
            SHORT.set(bytes, inside(at, Short.BYTES), value);
        } catch (IndexOutOfBoundsException e) {
            throw outside();
        }
    }

    @Override
    public float readFloat(int at) {
        try {
            return (float) FLOAT.get(bytes, inside(at, Float.BYTES));
        } catch (IndexOutOfBoundsException e) {
            throw outside();
        }
    }

    @Override
    public long readF32(int at) {
        return readInt(at);
    }

    @Override
    public void writeF32(int at, float value) {
        try {
            FLOAT.set(bytes, inside(at, Float.BYTES), value);
        } catch (IndexOutOfBoundsException e) {
            throw outside();
        }
    }

    @Override
    public double readDouble(int at) {
        try {
            return (double) DOUBLE.get(bytes, inside(at, Double.BYTES));
        } catch (IndexOutOfBoundsException e) {
            throw outside();
        }
    }

    @Override
    public long readF64(int at) {
        return readLong(at);
    }

    @Override
    public void writeF64(int at, double value) {
        try {
            DOUBLE.set(bytes, inside(at, Double.BYTES), value);
        } catch (IndexOutOfBoundsException e) {
            throw outside();
        }
    }
}
