package dev.starling.internal.libp2p.security.struct;

import java.util.Arrays;

/** Reads the fields of a structure (RFC 8446 §3). Malformed input causes an exception of type {@code E}. */
public abstract class StructCursor<E extends Exception> {
    protected final byte[] in;
    protected final int end;
    protected int at;

    protected StructCursor(byte[] in, int from, int end) {
        this.in = in;
        this.end = end;
        at = from;
    }

    protected abstract E truncated(int neededBytes);

    protected abstract E overlong();

    /** Skips a field, and returns its offset. */
    protected int skip(int count) throws E {
        if (count > end - at) {
            throw truncated(count);
        }
        at += count;
        return at - count;
    }

    public boolean hasMore() {
        return at < end;
    }

    /** Checks that no bytes remain after the last field. */
    public void finish() throws E {
        if (at != end) {
            throw overlong();
        }
    }

    /** Reads an unsigned number of up to three bytes. */
    public int number(int bytes) throws E {
        int value = 0;
        for (int i = skip(bytes); i < at; i++) {
            value = value << 8 | (in[i] & 0xff);
        }
        return value;
    }

    public byte[] bytes(int count) throws E {
        return Arrays.copyOfRange(in, skip(count), at);
    }

    public byte[] rest() {
        byte[] rest = Arrays.copyOfRange(in, at, end);
        at = end;
        return rest;
    }
}
