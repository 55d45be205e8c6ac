package dev.starling.internal.host.bootstrap;

import dev.starling.encoding.PeerId;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import java.time.Duration;
import java.util.function.Function;

/**
 * The services of a seed, which {@code starling init} asks for. They are at the seed's own host, and port 0 means that
 * a service does not run. The format is in {@code docs/protocol/tunnels.md}.
 *
 * @param turnUser the caller's time-limited user name for the TURN server, which has the STUN port; empty unless every peer may use it
 */
public record ServiceDirectory(int mailboxPort, int transitPort, int stunPort, String turnUser, String turnPassword) {
    /** What {@code seed --all} runs, for a seed that cannot be asked. */
    public static final ServiceDirectory ASSUMED = new ServiceDirectory(4000, 4001, 3478, "", "");

    public static final String PROTOCOL = "/starling/services/1.0.0";
    private static final int BYTES_MAX = 4096;
    private static final int PORT_MAX = 65_535;

    /** Answers each query of another peer with the current services. */
    public static Subscription serve(Peer peer, Function<PeerId, ServiceDirectory> services) {
        return peer.handle(
                PROTOCOL,
                stream -> stream.write(
                        services.apply(stream.connection().remote()).encode()));
    }

    private byte[] encode() {
        return new ProtoWriter()
                .varint(1, mailboxPort)
                .varint(2, transitPort)
                .varint(3, stunPort)
                .text(4, turnUser)
                .text(5, turnPassword)
                .toArray();
    }

    /** Asks a seed, or throws with {@code PROTOCOL} if the peer is not a seed or is one of an earlier release. */
    public static ServiceDirectory query(Connection seed, Duration timeout) {
        try (Stream stream = seed.open(timeout, PROTOCOL)) {
            stream.timeout(timeout);
            return decode(ProtoReader.of(stream.readAll(BYTES_MAX)));
        } catch (IllegalArgumentException e) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the seed sent a malformed list of services; check that it runs a current version of Starling",
                    e);
        }
    }

    private static ServiceDirectory decode(ProtoReader in) {
        int mailbox = 0;
        int transit = 0;
        int stun = 0;
        String user = "";
        String password = "";
        while (in.next()) {
            switch (in.field()) {
                case 1 -> mailbox = port(in);
                case 2 -> transit = port(in);
                case 3 -> stun = port(in);
                case 4 -> user = credential(in);
                case 5 -> password = credential(in);
                default -> in.skip();
            }
        }
        return new ServiceDirectory(mailbox, transit, stun, user, password);
    }

    private static int port(ProtoReader in) {
        long port = in.varint();
        if (port < 0 || port > PORT_MAX) {
            throw new IllegalArgumentException("its list of services has the invalid port " + port);
        }
        return (int) port;
    }

    private static String credential(ProtoReader in) {
        String text = in.text(BYTES_MAX);
        if (!text.matches("[A-Za-z0-9+/=_.:-]*")) {
            throw new IllegalArgumentException("invalid TURN credentials");
        }
        return text;
    }
}
