package dev.starling.transfer;

import java.io.ByteArrayOutputStream;

/** Gives back what was written, so many bytes at a time. */
final class Echo extends ByteArrayOutputStream implements Pipe {
    private final int atOnce;
    private int at;

    Echo(int atOnce) {
        this.atOnce = atOnce;
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        int given = Math.min(Math.min(length, atOnce), count - at);
        System.arraycopy(buf, at, into, offset, given);
        at += given;
        return given == 0 ? -1 : given;
    }

    @Override
    public void close() {}

    /** Loses the last byte. */
    @Override
    public void abort() {
        count--;
    }

    @Override
    public String path() {
        return "back";
    }
}
