package dev.starling.internal.sockets.udp;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * The random generator of one loop. It fetches 1 KiB at a time from {@link SecureRandom}, so that a number costs
 * nanoseconds, and wipes the bytes that it has returned. Not thread-safe.
 */
public final class BufferedSecureRandom implements RandomGenerator {
    private static final SecureRandom SOURCE = new SecureRandom();
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private final byte[] buffer = new byte[1024];
    private int at = buffer.length;

    public BufferedSecureRandom() {}

    @Override
    public long nextLong() {
        if (at + Long.BYTES > buffer.length) {
            refill();
        }
        long value = (long) LONGS.get(buffer, at);
        LONGS.set(buffer, at, 0L);
        at += Long.BYTES;
        return value;
    }

    /** Consumes four bytes instead of eight, because a relay draws several numbers per packet. */
    @Override
    public int nextInt() {
        if (at + Integer.BYTES > buffer.length) {
            refill();
        }
        int value = 0;
        for (int i = 0; i < Integer.BYTES; i++) {
            value = value << Byte.SIZE | (buffer[at] & 0xff);
            buffer[at++] = 0;
        }
        return value;
    }

    @Override
    public void nextBytes(byte[] bytes) {
        if (bytes.length > buffer.length) {
            SOURCE.nextBytes(bytes);
            return;
        }
        if (at + bytes.length > buffer.length) {
            refill();
        }
        System.arraycopy(buffer, at, bytes, 0, bytes.length);
        Arrays.fill(buffer, at, at + bytes.length, (byte) 0);
        at += bytes.length;
    }

    private void refill() {
        SOURCE.nextBytes(buffer);
        at = 0;
    }
}
