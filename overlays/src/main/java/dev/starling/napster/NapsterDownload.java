package dev.starling.napster;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.gnutella.transfer.TransferInput;
import dev.starling.gnutella.transfer.TransferOutput;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * One file from one client, see {@link NapsterUpload}. Nothing parts the size from the bytes that follow it, so the size that
 * the search told has to be known.
 */
public final class NapsterDownload implements Machine<TransferInput, TransferOutput> {
    private static final int ERROR_BYTES_MAX = 64;

    private final String nick;
    private final String file;
    private final long size;
    private final byte[] head;
    private final StringBuilder other = new StringBuilder();
    private long offset;
    private boolean called;
    private boolean asked;
    /** How many digits of the size have come. */
    private int matched;

    private boolean over;

    /**
     * A download.
     *
     * @param nick our own
     * @param file as the server named it
     * @param size of the whole file, as the search said
     * @param offset what is there already
     */
    public NapsterDownload(String nick, String file, long size, long offset) {
        if (offset < 0 || offset > size) {
            throw new IllegalArgumentException("of " + size + " bytes one cannot have " + offset + " already");
        }
        this.nick = Fields.word(nick);
        this.file = Fields.quoted(file);
        this.size = size;
        this.offset = offset;
        head = String.valueOf(size).getBytes(StandardCharsets.US_ASCII);
    }

    /** The same from a client that has connected to us, and has said which file it brings. */
    public static NapsterDownload called(String nick, String file, long size, long offset) {
        NapsterDownload download = new NapsterDownload(nick, file, size, offset);
        download.called = true;
        return download;
    }

    /** How much of the file is there: what a later download goes on from. */
    public long offset() {
        return offset;
    }

    @Override
    public void handle(TransferInput input, Env<? super TransferOutput> env) {
        if (over) {
            return;
        }
        switch (input) {
            case TransferInput.Begin in -> {
                if (called) {
                    asked = true;
                    matched = head.length;
                    env.out(new TransferOutput.Send(Bytes.utf8(String.valueOf(offset))));
                    finishIfWhole(env);
                }
            }
            case TransferInput.Received in -> received(in.data(), env);
            case TransferInput.Served in -> throw new IllegalStateException("a download serves nothing");
            case TransferInput.Ended in ->
                fail(
                        other.isEmpty() ? "closed" : "refused",
                        other.isEmpty()
                                ? "the connection ended after " + offset + " bytes"
                                : "the answer was: " + other,
                        env);
        }
    }

    private void received(ByteBuffer data, Env<? super TransferOutput> env) {
        while (data.hasRemaining() && !over) {
            if (!asked) {
                ask(data.get(), env);
            } else if (!other.isEmpty()) {
                refusal(data, env);
            } else if (matched < head.length) {
                byte next = data.get();
                if (next == head[matched]) {
                    matched++;
                    finishIfWhole(env);
                } else {
                    other.append(String.valueOf(size), 0, matched).append((char) (next & 0x7f));
                }
            } else {
                content(data, env);
            }
        }
    }

    private void ask(byte greeting, Env<? super TransferOutput> env) {
        if (greeting != '1') {
            fail("bad-greeting", "a Napster client begins with 1", env);
            return;
        }
        asked = true;
        env.out(new TransferOutput.Send(Bytes.utf8("GET")));
        env.out(new TransferOutput.Send(WireText.bytes(nick + " " + file + " " + offset)));
    }

    /** An error in words, or another size: it ends with the connection, or where it is long enough to be shown. */
    private void refusal(ByteBuffer data, Env<? super TransferOutput> env) {
        while (data.hasRemaining() && other.length() < ERROR_BYTES_MAX) {
            byte next = data.get();
            other.append(next >= ' ' && next < 127 ? (char) next : '?');
        }
        if (other.length() >= ERROR_BYTES_MAX) {
            fail("refused", "the answer was: " + other, env);
        }
    }

    private void content(ByteBuffer data, Env<? super TransferOutput> env) {
        int length = (int) Math.min(size - offset, data.remaining());
        env.out(new TransferOutput.Content(offset, data.slice(data.position(), length)));
        data.position(data.position() + length);
        offset += length;
        finishIfWhole(env);
    }

    private void finishIfWhole(Env<? super TransferOutput> env) {
        if (matched == head.length && offset == size) {
            over = true;
            env.out(new TransferOutput.Done());
        }
    }

    private void fail(String code, String reason, Env<? super TransferOutput> env) {
        over = true;
        env.out(new TransferOutput.Failed(code, reason));
    }
}
