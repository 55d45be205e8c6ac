package dev.starling.filesharing.napster;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.filesharing.napster.NapsterMessage.Condition;
import dev.starling.filesharing.napster.NapsterMessage.Download;
import dev.starling.filesharing.napster.NapsterMessage.DownloadAccepted;
import dev.starling.filesharing.napster.NapsterMessage.Login;
import dev.starling.filesharing.napster.NapsterMessage.LoginAccepted;
import dev.starling.filesharing.napster.NapsterMessage.LoginError;
import dev.starling.filesharing.napster.NapsterMessage.NotAvailable;
import dev.starling.filesharing.napster.NapsterMessage.Other;
import dev.starling.filesharing.napster.NapsterMessage.Refused;
import dev.starling.filesharing.napster.NapsterMessage.Result;
import dev.starling.filesharing.napster.NapsterMessage.Search;
import dev.starling.filesharing.napster.NapsterMessage.SearchEnd;
import dev.starling.filesharing.napster.NapsterMessage.Share;
import dev.starling.filesharing.napster.NapsterMessage.Statistics;
import dev.starling.filesharing.napster.NapsterMessage.Tune;
import dev.starling.filesharing.napster.NapsterMessage.Unshare;
import dev.starling.filesharing.napster.NapsterMessage.UploadAccepted;
import dev.starling.filesharing.napster.NapsterMessage.UploadAsked;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The encoder and decoder of OpenNap messages, whose format is {@code u16le length | u16le type | text}. */
public final class NapsterCodec {
    /** The length of the header, which holds the payload length and the type. */
    public static final int HEADER_BYTES = 4;
    /** The maximum payload length. */
    public static final int TEXT_BYTES_MAX = 2048;

    private static final int ALTERNATE_DOWNLOAD_REQUEST = 500;
    private static final int ALTERNATE_DOWNLOAD_ACK = 501;
    private static final String CONTAINS = "FILENAME CONTAINS ";

    private NapsterCodec() {}

    /**
     * Encodes a response that quotes parts of a remote peer's message. Returns empty if those parts make the response
     * too long or impossible to encode.
     */
    public static Optional<Bytes> answer(NapsterMessage message) {
        try {
            return Optional.of(encode(message));
        } catch (IllegalArgumentException unencodable) {
            return Optional.empty();
        }
    }

    /**
     * Decodes text that arrived outside a message in the same manner as names inside messages. Bytes that are not UTF-8
     * are preserved.
     */
    public static String text(byte[] bytes) {
        return WireText.of(bytes);
    }

    /** Converts a name for display or for use as a file name. A request for the file must use the original name. */
    public static String readable(String text) {
        return WireText.readable(text);
    }

    /** Returns the type number of a message. */
    public static int typeOf(NapsterMessage message) {
        return switch (message) {
            case LoginError m -> 0;
            case Login m -> 2;
            case LoginAccepted m -> 3;
            case Share m -> 100;
            case Unshare m -> 102;
            case Search m -> 200;
            case Result m -> 201;
            case SearchEnd m -> 202;
            case Download m -> 203;
            case DownloadAccepted m -> 204;
            case NotAvailable m -> 206;
            case Statistics m -> 214;
            case Refused m -> 404;
            case UploadAsked m -> 607;
            case UploadAccepted m -> 608;
            case Other m -> m.type();
        };
    }

    /**
     * Encodes a message.
     *
     * @throws IllegalArgumentException if the message cannot be represented in this format
     */
    public static Bytes encode(NapsterMessage message) {
        byte[] text = WireText.bytes(text(message)).backingArray();
        if (text.length > TEXT_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the payload of a message must be at most " + TEXT_BYTES_MAX + " bytes, not " + text.length);
        }
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + text.length).order(ByteOrder.LITTLE_ENDIAN);
        out.putShort((short) text.length).putShort((short) typeOf(message)).put(text);
        return Bytes.wrap(out.array());
    }

    static String text(NapsterMessage message) {
        return switch (message) {
            case LoginError m -> m.text();
            case Login m ->
                MessageFields.word(m.nick()) + " " + MessageFields.word(m.password()) + " " + m.port() + " "
                        + MessageFields.quoted(m.client()) + " " + m.link();
            case LoginAccepted m -> m.email();
            case Share m -> text(m.tune());
            // This is the only file name without quotes, because servers look up the whole payload.
            case Unshare m -> MessageFields.unquoted(m.file());
            case Search m -> text(m);
            case Result m ->
                text(m.tune()) + " " + MessageFields.word(m.nick()) + " " + number(m.ip()) + " " + m.link();
            case SearchEnd m -> "";
            case Download m -> ofUser(m.nick(), m.file());
            case DownloadAccepted m ->
                MessageFields.word(m.nick()) + " " + number(m.ip()) + " " + m.port() + " "
                        + MessageFields.quoted(m.file()) + " " + MessageFields.word(m.md5()) + " " + m.link();
            case NotAvailable m -> ofUser(m.nick(), m.file());
            case Statistics m -> m.users() + " " + m.files() + " " + m.gigabytes();
            case Refused m -> m.text();
            case UploadAsked m -> ofUser(m.nick(), m.file()) + " " + m.link();
            case UploadAccepted m -> ofUser(m.nick(), m.file());
            case Other m -> m.text();
        };
    }

    /**
     * Returns an alternate download request (type 500), which replaces {@link NapsterMessage.Download} if the uploader
     * is firewalled.
     */
    public static Other askCall(String nick, String file) {
        return new Other(ALTERNATE_DOWNLOAD_REQUEST, ofUser(nick, file));
    }

    /**
     * Parses an alternate download ack (type 501), which names the client to connect to and the file that it wants.
     * Returns empty for any other message.
     */
    public static Optional<DownloadAccepted> callAsked(Other message) {
        try {
            return message.type() == ALTERNATE_DOWNLOAD_ACK
                            && message(204, message.text()) instanceof DownloadAccepted where
                    ? Optional.of(where)
                    : Optional.empty();
        } catch (IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    private static String ofUser(String nick, String file) {
        return MessageFields.word(nick) + " " + MessageFields.quoted(file);
    }

    static String text(Tune tune) {
        return MessageFields.quoted(tune.file()) + " " + MessageFields.word(tune.md5()) + " " + tune.size() + " "
                + tune.kbps() + " " + tune.hertz() + " " + tune.seconds();
    }

    private static String text(Search search) {
        StringBuilder text = new StringBuilder(CONTAINS)
                .append(MessageFields.quoted(search.words()))
                .append(" MAX_RESULTS ")
                .append(search.resultsMax());
        for (Condition condition : search.conditions()) {
            text.append(' ')
                    .append(condition.field())
                    .append(" \"")
                    .append(condition.comparison().words())
                    .append("\" \"")
                    .append(condition.value())
                    .append('"');
        }
        return text.append(search.wma() ? " " + Search.WMA : "").toString();
    }

    /** Returns the number that represents an IPv4 address on the wire: its bytes read as little-endian. */
    private static long number(IpAddress ip) {
        return Integer.toUnsignedLong(Integer.reverseBytes(ip.ipv4()));
    }

    /**
     * Decodes the next message from the bytes received on a connection.
     *
     * @return the message, or null if it is incomplete, in which case nothing is consumed. A payload that does not
     *     match its type yields {@link Other}, because servers respond to it with an error instead of closing the
     *     connection.
     * @throws IllegalArgumentException if the length exceeds the maximum, which means that the stream has lost its
     *     framing
     */
    public static @Nullable NapsterMessage read(ByteBuffer in) {
        if (in.remaining() < HEADER_BYTES) {
            return null;
        }
        ByteBuffer head = in.slice().order(ByteOrder.LITTLE_ENDIAN);
        int length = Short.toUnsignedInt(head.getShort());
        int type = Short.toUnsignedInt(head.getShort());
        if (length > TEXT_BYTES_MAX) {
            throw new IllegalArgumentException("a message claims " + length + " bytes, more than " + TEXT_BYTES_MAX);
        }
        if (head.remaining() < length) {
            return null;
        }
        byte[] text = new byte[length];
        head.get(text);
        in.position(in.position() + HEADER_BYTES + length);
        String all = WireText.of(text);
        try {
            return message(type, all);
        } catch (IllegalArgumentException unreadable) {
            return new Other(type, all);
        }
    }

    private static NapsterMessage message(int type, String text) {
        MessageFields in = switch (type) {
            case 2, 6, 100, 200, 201, 203, 204, 206, 214, 607, 608 -> MessageFields.of(text);
            default -> MessageFields.of("");
        };
        return switch (type) {
            case 0 -> new LoginError(text);
            // Type 6 is the first login of a new nick, with an e-mail address appended.
            case 2, 6 -> new Login(in.word(), in.word(), (int) in.number(65_535), in.text(), in.nextInt());
            case 3 -> new LoginAccepted(text);
            case 100 -> new Share(tune(in));
            case 102 -> new Unshare(MessageFields.withoutQuotes(text));
            case 200 -> search(in);
            case 201 -> new Result(tune(in), in.word(), ip(in), in.nextInt());
            case 202 -> new SearchEnd();
            case 203 -> new Download(in.word(), in.text());
            case 204 ->
                new DownloadAccepted(in.word(), ip(in), (int) in.number(65_535), in.text(), in.word(), in.nextInt());
            case 206 -> new NotAvailable(in.word(), in.text());
            case 214 -> new Statistics(in.number(Long.MAX_VALUE), in.number(Long.MAX_VALUE), in.number(Long.MAX_VALUE));
            case 404 -> new Refused(text);
            case 607 -> new UploadAsked(in.word(), in.text(), in.hasNext() ? in.nextInt() : 0);
            case 608 -> new UploadAccepted(in.word(), in.text());
            default -> new Other(type, text);
        };
    }

    private static Tune tune(MessageFields in) {
        return new Tune(in.text(), in.word(), in.number(Long.MAX_VALUE), in.nextInt(), in.nextInt(), in.nextInt());
    }

    private static IpAddress ip(MessageFields in) {
        return IpAddress.ofIpv4(Integer.reverseBytes((int) in.number(0xffff_ffffL)));
    }

    private static Search search(MessageFields in) {
        StringBuilder words = new StringBuilder();
        int max = Integer.MAX_VALUE;
        List<Condition> conditions = new ArrayList<>();
        boolean wma = false;
        while (in.hasNext()) {
            String field = in.text();
            switch (field) {
                case "FILENAME" -> {
                    if (!in.text().equals("CONTAINS")) {
                        throw new IllegalArgumentException("FILENAME must be followed by CONTAINS in a search");
                    }
                    words.append(words.isEmpty() ? "" : " ").append(in.text());
                }
                case "MAX_RESULTS" -> max = in.nextInt();
                case "LINESPEED", "BITRATE", "FREQ" ->
                    conditions.add(new Condition(Condition.Field.valueOf(field), comparison(in.text()), in.nextInt()));
                case Search.WMA -> wma = true;
                // This server has no links to other servers, so every search is local.
                case "LOCAL_ONLY" -> {}
                default -> throw new IllegalArgumentException("unknown field in a search");
            }
        }
        return new Search(words.toString(), max, List.copyOf(conditions), wma);
    }

    private static Condition.Comparison comparison(String text) {
        for (Condition.Comparison comparison : Condition.Comparison.values()) {
            if (comparison.words().equals(text)) {
                return comparison;
            }
        }
        throw new IllegalArgumentException("a comparison in a search must be AT LEAST, AT BEST or EQUAL TO");
    }
}
