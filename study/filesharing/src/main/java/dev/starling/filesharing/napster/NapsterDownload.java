package dev.starling.filesharing.napster;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.filesharing.gnutella.transfer.TransferInput;
import dev.starling.filesharing.gnutella.transfer.TransferOutput;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The state machine that downloads one file from another client; {@link NapsterUpload} describes the exchange. No
 * delimiter separates the file size from the data that follows, so the size must be known from the search result.
 */
public final class NapsterDownload implements Machine<TransferInput, TransferOutput> {
    private static final int ERROR_BYTES_MAX = 64;

    private final String nick;
    private final String file;
    private final long size;
    private final byte[] sizeDigits;
    private final StringBuilder errorText = new StringBuilder();
    private long offset;
    private boolean inbound;
    private boolean requested;
    /** The number of digits of the size that have arrived. */
    private int matched;

    private boolean finished;

    /**
     * Creates a download on an outgoing connection.
     *
     * @param nick the local user's nick
     * @param file the file name as the server reported it
     * @param size the size of the whole file in bytes, from the search result
     * @param offset the number of bytes that were downloaded earlier
     */
    public NapsterDownload(String nick, String file, long size, long offset) {
        if (offset < 0 || offset > size) {
            throw new IllegalArgumentException(
                    "the offset must be from 0 to the file size " + size + ", not " + offset);
        }
        this.nick = MessageFields.word(nick);
        this.file = MessageFields.quoted(file);
        this.size = size;
        this.offset = offset;
        sizeDigits = String.valueOf(size).getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Creates a download from a firewalled uploader that has connected to this client and has already announced the
     * file.
     */
    public static NapsterDownload called(String nick, String file, long size, long offset) {
        NapsterDownload download = new NapsterDownload(nick, file, size, offset);
        download.inbound = true;
        return download;
    }

    /** Returns the number of bytes downloaded so far, which is the offset at which a later download resumes. */
    public long offset() {
        return offset;
    }

    @Override
    public void handle(TransferInput input, Env<? super TransferOutput> env) {
        if (finished) {
            return;
        }
        switch (input) {
            case TransferInput.Begin in -> {
                if (inbound) {
                    requested = true;
                    matched = sizeDigits.length;
                    env.out(new TransferOutput.Send(Bytes.utf8(String.valueOf(offset))));
                    finishIfComplete(env);
                }
            }
            case TransferInput.Received in -> received(in.data(), env);
            case TransferInput.Served in ->
                throw new IllegalStateException("Served is not a valid input for a download");
            case TransferInput.Ended in ->
                fail(
                        errorText.isEmpty() ? "closed" : "refused",
                        errorText.isEmpty()
                                ? "the connection ended after " + offset + " bytes"
                                : "the uploader responded: " + errorText,
                        env);
        }
    }

    private void received(ByteBuffer data, Env<? super TransferOutput> env) {
        while (data.hasRemaining() && !finished) {
            if (!requested) {
                onGreeting(data.get(), env);
            } else if (!errorText.isEmpty()) {
                collectError(data, env);
            } else if (matched < sizeDigits.length) {
                byte next = data.get();
                if (next == sizeDigits[matched]) {
                    matched++;
                    finishIfComplete(env);
                } else {
                    errorText.append(String.valueOf(size), 0, matched).append((char) (next & 0x7f));
                }
            } else {
                content(data, env);
            }
        }
    }

    private void onGreeting(byte greeting, Env<? super TransferOutput> env) {
        if (greeting != '1') {
            fail("bad-greeting", "the uploader did not start with the greeting \"1\"", env);
            return;
        }
        requested = true;
        env.out(new TransferOutput.Send(Bytes.utf8("GET")));
        env.out(new TransferOutput.Send(WireText.bytes(nick + " " + file + " " + offset)));
    }

    /** Collects an error text or an unexpected size, until the connection ends or the text is long enough to report. */
    private void collectError(ByteBuffer data, Env<? super TransferOutput> env) {
        while (data.hasRemaining() && errorText.length() < ERROR_BYTES_MAX) {
            byte next = data.get();
            errorText.append(next >= ' ' && next < 127 ? (char) next : '?');
        }
        if (errorText.length() >= ERROR_BYTES_MAX) {
            fail("refused", "the uploader responded: " + errorText, env);
        }
    }

    private void content(ByteBuffer data, Env<? super TransferOutput> env) {
        int length = (int) Math.min(size - offset, data.remaining());
        env.out(new TransferOutput.Content(offset, data.slice(data.position(), length)));
        data.position(data.position() + length);
        offset += length;
        finishIfComplete(env);
    }

    private void finishIfComplete(Env<? super TransferOutput> env) {
        if (matched == sizeDigits.length && offset == size) {
            finished = true;
            env.out(new TransferOutput.Done());
        }
    }

    private void fail(String code, String reason, Env<? super TransferOutput> env) {
        finished = true;
        env.out(new TransferOutput.Failed(code, reason));
    }
}
