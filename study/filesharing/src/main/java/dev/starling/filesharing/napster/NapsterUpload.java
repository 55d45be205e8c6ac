package dev.starling.filesharing.napster;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.filesharing.gnutella.transfer.TransferInput;
import dev.starling.filesharing.gnutella.transfer.TransferOutput;
import dev.starling.filesharing.gnutella.transfer.UploadMachine.Offered;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The state machine that uploads one file to another client. It sends {@code 1}, reads {@code GET nick "file" offset},
 * and responds with the file size in decimal digits, directly followed by the data.
 */
public final class NapsterUpload implements Machine<TransferInput, TransferOutput> {
    /** A request has no terminator, so it is considered complete as soon as it has all its parts. */
    private static final Pattern REQUEST = Pattern.compile("GET ?([^\\s\"]{1,64}) \"([^\"]{1,512})\" (\\d{1,18})\\s*");

    private static final int REQUEST_BYTES_MAX = 2_048;

    private final Map<Long, Offered> files;
    private final boolean outbound;
    private String offer = "";
    private boolean greeted;
    private final ByteArrayOutputStream request = new ByteArrayOutputStream();
    private boolean serving;
    private boolean finished;

    /**
     * Creates an upload on an incoming connection.
     *
     * @param files the shared files by index
     */
    public NapsterUpload(Map<Long, Offered> files) {
        this(files, false);
    }

    private NapsterUpload(Map<Long, Offered> files, boolean outbound) {
        this.files = Map.copyOf(files);
        this.outbound = outbound;
    }

    /** Creates an upload for a client to which the greeting {@code 1} has already been sent. */
    public static NapsterUpload greeted(Map<Long, Offered> files) {
        NapsterUpload upload = new NapsterUpload(files);
        upload.greeted = true;
        return upload;
    }

    /**
     * Creates an upload on an outgoing connection to a downloader that cannot connect to this client. The uploader
     * announces the file.
     *
     * @param nick the local user's nick
     * @param index the index of the file
     */
    public static NapsterUpload calling(String nick, long index, Offered file) {
        NapsterUpload upload = new NapsterUpload(Map.of(index, file), true);
        upload.offer = MessageFields.word(nick) + " " + MessageFields.quoted(file.name()) + " " + file.size();
        return upload;
    }

    @Override
    public void handle(TransferInput input, Env<? super TransferOutput> env) {
        if (finished) {
            return;
        }
        switch (input) {
            case TransferInput.Begin in -> {
                if (!outbound && !greeted) {
                    env.out(new TransferOutput.Send(Bytes.utf8("1")));
                }
            }
            case TransferInput.Received in -> received(in.data(), env);
            case TransferInput.Served in -> end(env);
            case TransferInput.Ended in -> {
                if (!serving) {
                    end(env);
                }
            }
        }
    }

    private void received(ByteBuffer data, Env<? super TransferOutput> env) {
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        if (serving) {
            return;
        }
        if (outbound) {
            onDownloaderData(Bytes.wrap(bytes).text(), env);
            return;
        }
        if (request.size() + bytes.length > REQUEST_BYTES_MAX) {
            refuse("INVALID REQUEST", env);
            return;
        }
        request.writeBytes(bytes);
        String text = WireText.of(request.toByteArray());
        Matcher wanted = REQUEST.matcher(text);
        if (wanted.matches()) {
            serve(wanted.group(2), Long.parseLong(wanted.group(3)), env);
        } else if (!"GET".startsWith(text.substring(0, Math.min(3, text.length())))) {
            refuse("INVALID REQUEST", env);
        }
    }

    /** Reads the downloader's greeting and then its offset, which has no terminator. */
    private void onDownloaderData(String text, Env<? super TransferOutput> env) {
        String offset = text;
        if (!greeted) {
            if (!text.startsWith("1")) {
                refuse("INVALID REQUEST", env);
                return;
            }
            greeted = true;
            env.out(new TransferOutput.Send(Bytes.utf8("SEND")));
            env.out(new TransferOutput.Send(WireText.bytes(offer)));
            offset = text.substring(1);
        }
        if (offset.isBlank()) {
            return;
        }
        Map.Entry<Long, Offered> file = files.entrySet().iterator().next();
        long size = file.getValue().size();
        if (!offset.strip().matches("\\d{1,18}") || Long.parseLong(offset.strip()) > size) {
            refuse("INVALID REQUEST", env);
            return;
        }
        long from = Long.parseLong(offset.strip());
        serving = true;
        if (from == size) {
            end(env);
        } else {
            env.out(new TransferOutput.Serve(file.getKey(), from, size - from));
        }
    }

    private void serve(String name, long offset, Env<? super TransferOutput> env) {
        for (Map.Entry<Long, Offered> file : files.entrySet()) {
            long size = file.getValue().size();
            if (file.getValue().name().equals(name) && offset <= size) {
                serving = true;
                env.out(new TransferOutput.Send(Bytes.utf8(String.valueOf(size))));
                if (offset == size) {
                    end(env);
                } else {
                    env.out(new TransferOutput.Serve(file.getKey(), offset, size - offset));
                }
                return;
            }
        }
        refuse("FILE NOT SHARED", env);
    }

    private void refuse(String text, Env<? super TransferOutput> env) {
        env.out(new TransferOutput.Send(Bytes.utf8(text)));
        end(env);
    }

    private void end(Env<? super TransferOutput> env) {
        finished = true;
        env.out(new TransferOutput.Done());
    }
}
