package dev.starling.internal.store.lines;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

/** Transcodes another encoding to UTF-8. */
public final class Utf8InputStream extends InputStream {
    private final InputStreamReader reader;
    private final char[] characters = new char[8 * 1024];
    private byte[] ready = {};
    private int at;

    public Utf8InputStream(InputStreamReader reader) {
        this.reader = reader;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 1 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] to, int from, int length) throws IOException {
        if (at == ready.length) {
            int count = reader.read(characters, 0, characters.length - 1);
            if (count < 0) {
                return -1;
            }
            if (count > 0 && Character.isHighSurrogate(characters[count - 1])) {
                int second = reader.read();
                if (second >= 0) {
                    characters[count++] = (char) second;
                }
            }
            ready = new String(characters, 0, count).getBytes(StandardCharsets.UTF_8);
            at = 0;
        }
        int taken = Math.min(length, ready.length - at);
        System.arraycopy(ready, at, to, from, taken);
        at += taken;
        return taken;
    }

    @Override
    public int available() throws IOException {
        return at < ready.length || reader.ready() ? 1 : 0;
    }
}
