package dev.starling.internal.libp2p.rendezvous;

import dev.starling.core.Bytes;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes {@link RendezvousMessage}s in Protobuf (rendezvous/README.md, "Protobuf"). */
public final class RendezvousCodec {
    /** The protocol id. */
    public static final String PROTOCOL = "/rendezvous/1.0.0";

    /** The maximum size of a received message in bytes, as in rust-libp2p. */
    public static final int MESSAGE_BYTES_MAX = 1 << 20;

    static final int RECORD_BYTES_MAX = 8 << 10;
    static final int COOKIE_BYTES_MAX = 1024;
    private static final int NAME_BYTES_MAX = 1024;
    private static final int PEERS_MAX = 1000;

    private static final int REGISTER = 0;
    private static final int REGISTERED = 1;
    private static final int UNREGISTER = 2;
    private static final int DISCOVER = 3;
    private static final int DISCOVERED = 4;

    private RendezvousCodec() {}

    /** Encodes a message, without a length prefix. */
    public static Bytes encode(RendezvousMessage message) {
        return switch (message) {
            case RendezvousMessage.Register register ->
                new ProtoWriter()
                        .varint(1, REGISTER)
                        .message(2, write(register))
                        .toBytes();
            case RendezvousMessage.Registered(RendezvousStatus status, long seconds) ->
                new ProtoWriter()
                        .varint(1, REGISTERED)
                        .message(
                                3,
                                new ProtoWriter()
                                        .varint(1, status.number())
                                        .text(2, status == RendezvousStatus.OK ? "" : status.code())
                                        .varint(3, seconds))
                        .toBytes();
            case RendezvousMessage.Unregister(String namespace) ->
                new ProtoWriter()
                        .varint(1, UNREGISTER)
                        .message(4, new ProtoWriter().text(1, namespace))
                        .toBytes();
            case RendezvousMessage.Discover discover ->
                new ProtoWriter()
                        .varint(1, DISCOVER)
                        .message(5, write(discover))
                        .toBytes();
            case RendezvousMessage.Discovered discovered ->
                new ProtoWriter()
                        .varint(1, DISCOVERED)
                        .message(6, write(discovered))
                        .toBytes();
        };
    }

    private static ProtoWriter write(RendezvousMessage.Register register) {
        ProtoWriter out = new ProtoWriter().text(1, register.namespace()).bytes(2, register.record());
        return register.seconds() > 0 ? out.varint(3, register.seconds()) : out;
    }

    private static ProtoWriter write(RendezvousMessage.Discover discover) {
        ProtoWriter out = new ProtoWriter();
        if (!discover.namespace().isEmpty()) {
            out.text(1, discover.namespace());
        }
        if (discover.most() > 0) {
            out.varint(2, discover.most());
        }
        return discover.cookie().isEmpty() ? out : out.bytes(3, discover.cookie());
    }

    private static ProtoWriter write(RendezvousMessage.Discovered discovered) {
        ProtoWriter out = new ProtoWriter();
        discovered.peers().forEach(peer -> out.message(1, write(peer)));
        return out.bytes(2, discovered.cookie()).varint(3, discovered.status().number());
    }

    /**
     * Decodes a message.
     *
     * @throws IllegalArgumentException if the bytes are not a valid rendezvous message
     */
    public static RendezvousMessage decode(Bytes encoded) {
        ProtoReader in = ProtoReader.of(encoded);
        long type = -1;
        RendezvousMessage body = null;
        while (in.next()) {
            switch (in.field()) {
                case 1 -> type = in.varint();
                case 2 -> body = register(in.message());
                case 3 -> body = registered(in.message());
                case 4 ->
                    body = new RendezvousMessage.Unregister(
                            register(in.message()).namespace());
                case 5 -> body = discover(in.message());
                case 6 -> body = discovered(in.message());
                default -> in.skip();
            }
        }
        boolean fits = body != null
                && type
                        == switch (body) {
                            case RendezvousMessage.Register register -> REGISTER;
                            case RendezvousMessage.Registered registered -> REGISTERED;
                            case RendezvousMessage.Unregister unregister -> UNREGISTER;
                            case RendezvousMessage.Discover discover -> DISCOVER;
                            case RendezvousMessage.Discovered discovered -> DISCOVERED;
                        };
        if (body == null || !fits) {
            throw new IllegalArgumentException(
                    "the rendezvous message type " + type + " does not match its body " + body);
        }
        return body;
    }

    private static RendezvousMessage.Register register(ProtoReader in) {
        String namespace = "";
        Bytes record = Bytes.EMPTY;
        long seconds = 0;
        while (in.next()) {
            switch (in.field()) {
                case 1 -> namespace = in.text(NAME_BYTES_MAX);
                case 2 -> record = in.bytes(RECORD_BYTES_MAX);
                case 3 -> seconds = in.varint();
                default -> in.skip();
            }
        }
        return new RendezvousMessage.Register(namespace, record, seconds);
    }

    private static RendezvousMessage registered(ProtoReader in) {
        long status = 0;
        long seconds = 0;
        while (in.next()) {
            switch (in.field()) {
                case 1 -> status = in.varint();
                case 3 -> seconds = in.varint();
                default -> in.skip();
            }
        }
        return new RendezvousMessage.Registered(RendezvousStatus.of(status), seconds);
    }

    private static RendezvousMessage discover(ProtoReader in) {
        String namespace = "";
        long most = 0;
        Bytes cookie = Bytes.EMPTY;
        while (in.next()) {
            switch (in.field()) {
                case 1 -> namespace = in.text(NAME_BYTES_MAX);
                case 2 -> most = in.varint();
                case 3 -> cookie = in.bytes(COOKIE_BYTES_MAX);
                default -> in.skip();
            }
        }
        return new RendezvousMessage.Discover(namespace, most, cookie);
    }

    private static RendezvousMessage discovered(ProtoReader in) {
        List<RendezvousMessage.Register> peers = new ArrayList<>();
        Bytes cookie = Bytes.EMPTY;
        long status = 0;
        while (in.next()) {
            switch (in.field()) {
                case 1 -> {
                    if (peers.size() < PEERS_MAX) {
                        peers.add(register(in.message()));
                    }
                }
                case 2 -> cookie = in.bytes(COOKIE_BYTES_MAX);
                case 3 -> status = in.varint();
                default -> in.skip();
            }
        }
        return new RendezvousMessage.Discovered(RendezvousStatus.of(status), peers, cookie);
    }
}
