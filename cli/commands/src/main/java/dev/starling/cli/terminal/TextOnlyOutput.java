package dev.starling.cli.terminal;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Refuses binary data, which PowerShell would corrupt when it decodes the redirected output of {@code starling.ps1}. */
public final class TextOnlyOutput extends FilterOutputStream {
    /** No byte from this one upwards occurs in UTF-8. */
    private static final int FIRST_INVALID = 0xf5;

    public TextOnlyOutput(OutputStream out) {
        super(out);
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int at = offset; at < offset + length; at++) {
            if (bytes[at] == 0 || (bytes[at] & 0xff) >= FIRST_INVALID) {
                throw new IOException(
                        "PowerShell would corrupt binary data; let the command write a file, or use cmd.exe");
            }
        }
        out.write(bytes, offset, length);
    }
}
