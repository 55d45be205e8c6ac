package dev.starling.node.host;

import dev.starling.encoding.PeerId;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.net.tunnel.TunnelEvent;
import dev.starling.node.control.ControlFrame.Message;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.peer.DrainReport;
import dev.starling.peer.DrainReport.CutOff;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The messages on a control socket. Each connection begins with one request, which is answered with {@link #OK} or a failure. What a
 * request has set up lasts until its connection closes, so a killed client leaves nothing behind.
 */
final class ControlProtocol {
    /**
     * The newest version. Any change of a request's arguments needs a new one, because some requests end with an allow-list. A client
     * uses the lower of its own version and the one in the server's record.
     */
    static final int VERSION = 2;

    /** The oldest version that a server accepts. */
    static final int VERSION_MIN = 2;

    /** Wraps a request, as its version, its verb and its arguments. */
    static final String VERSIONED = "versioned";

    /** Pings a peer on the connection that tunnels use. */
    static final String PING = "ping";

    /** Responds with the process's status. */
    static final String STATUS = "status";

    /** Responds when {@code up} has applied the profile's files. */
    static final String RELOAD = "reload";

    /** Passes on a peer id and the fleet's state, in base64, that removes it. The response has the unconfirmed members, and the seeds. */
    static final String REMOVAL = "removal";

    /** Marks a seed in that response. A member's name has no colon. */
    static final String SEED_PREFIX = "seed:";

    /** Begins the orderly shutdown of a service. Other processes refuse it. */
    static final String STOP = "stop";

    /** Asks the host to give up the identity. */
    static final String HAND_OVER = "hand-over";

    /** Stays open while the process is the host. {@link #REACHED} follows when other networks can reach it. */
    static final String WATCH = "watch";

    static final String CHECK = "check";

    /** Turns the connection into a stream to a peer's service. */
    static final String OPEN = "open";

    static final String FORWARD = "forward";
    static final String EXPOSE = "expose";

    /** Registers a service. {@link #INCOMING} then announces each stream, with a number and the caller. */
    static final String SERVE = "serve";

    /** Turns the connection into the incoming stream with the given number. */
    static final String ACCEPT = "accept";

    /** Drains what its connection has set up, within a number of milliseconds. {@link #DRAINED} follows. */
    static final String DRAIN = "drain";

    /** Lists the connections that were cut off, each with its protocol, peer and direction. */
    static final String DRAINED = "drained";

    /** Wraps a request to a {@link LocalService}, as its name, the verb and the arguments. Events follow the response, and a second one ends them. */
    static final String LOCAL = "local";

    static final String OK = "ok";
    static final String REACHED = "reached";
    static final String INCOMING = "incoming";
    static final String NOTICE = "notice";

    /** The number of arguments that describe a {@link ServiceRequest}. */
    static final int SERVICE_ARGUMENTS = 4;

    private static final int CUT_OFF_ARGUMENTS = 3;

    private ControlProtocol() {}

    static Message wrap(Message request, int version) {
        return message(VERSIONED, List.of(String.valueOf(version), request.verb()), request.arguments());
    }

    /**
     * Returns the request in a message, and refuses an unknown version before any argument is interpreted.
     *
     * @param server the name of this process, for the error
     */
    static Message unwrap(Message message, String server) {
        if (!message.is(VERSIONED)) {
            throw new IllegalArgumentException("the request has no version");
        }
        int version = Integer.parseInt(message.argument(0));
        if (version < VERSION_MIN || version > VERSION) {
            throw mismatch(server, VERSION, version);
        }
        return new Message(message.argument(1), message.argumentsFrom(2));
    }

    private static PeerException mismatch(String server, int known, int needed) {
        return PeerException.withSubcode(
                PeerException.Code.PROTOCOL,
                ContactNetwork.LOCAL_HOST,
                server + " belongs to another release: it has version " + known
                        + " of the control protocol, and this command needs version " + needed
                        + "; restart that process, or run 'starling service install' again if it is a service");
    }

    static Message ping(Ticket peer, Duration connectTimeout, Duration timeout) {
        return Message.of(PING, peer.toString(), text(connectTimeout), text(timeout));
    }

    static Message pong(HostStatus.Route route) {
        return Message.of(
                OK,
                route.type().name(),
                route.method(),
                route.reason(),
                route.roundTrip().map(Duration::toString).orElse(""));
    }

    static HostStatus.Route route(Message pong) {
        return new HostStatus.Route(
                HostStatus.PathType.valueOf(pong.argument(0)),
                pong.argument(1),
                pong.argument(2),
                Optional.of(pong.argument(3)).filter(time -> !time.isEmpty()).map(Duration::parse));
    }

    static Message message(String verb, List<String> fixed, List<String> more) {
        List<String> arguments = new ArrayList<>(fixed);
        arguments.addAll(more);
        return new Message(verb, arguments);
    }

    static Message request(String verb, ServiceRequest service, String... more) {
        return message(
                verb,
                List.of(service.peer(), service.name(), text(service.timeout()), text(service.resumeTimeout())),
                List.of(more));
    }

    static ServiceRequest service(Message request) {
        return new ServiceRequest(
                request.argument(0),
                request.argument(1),
                Duration.ofMillis(Long.parseLong(request.argument(2))),
                duration(request.argument(3)));
    }

    static Message expose(TunnelDeclaration tunnel, Optional<Duration> resumeTimeout) {
        return message(
                EXPOSE,
                List.of(
                        text(resumeTimeout),
                        tunnel.name(),
                        TunnelDeclaration.text(tunnel.target()),
                        String.valueOf(tunnel.everyone())),
                tunnel.allowed());
    }

    static TunnelDeclaration declaration(Message expose) {
        return new TunnelDeclaration(
                expose.argument(1),
                TunnelAddress.parse(expose.argument(2)),
                List.copyOf(expose.argumentsFrom(4)),
                Boolean.parseBoolean(expose.argument(3)));
    }

    private static String text(Optional<Duration> duration) {
        return duration.map(ControlProtocol::text).orElse("");
    }

    private static String text(Duration duration) {
        return String.valueOf(duration.toMillis());
    }

    static Optional<Duration> duration(String millis) {
        return millis.isEmpty() ? Optional.empty() : Optional.of(Duration.ofMillis(Long.parseLong(millis)));
    }

    static Message drain(Duration timeout) {
        return Message.of(DRAIN, text(timeout));
    }

    static Message message(DrainReport report) {
        List<String> arguments = new ArrayList<>();
        for (CutOff work : report.cutOff()) {
            arguments.add(work.protocol());
            arguments.add(work.remote().map(PeerId::toString).orElse(""));
            arguments.add(String.valueOf(work.outbound()));
        }
        return new Message(DRAINED, arguments);
    }

    static DrainReport report(Message drained) {
        List<CutOff> all = new ArrayList<>();
        for (int at = 0; at < drained.arguments().size(); at += CUT_OFF_ARGUMENTS) {
            all.add(new CutOff(
                    drained.argument(at),
                    Optional.of(drained.argument(at + 1))
                            .filter(id -> !id.isEmpty())
                            .map(PeerId::parse),
                    Boolean.parseBoolean(drained.argument(at + 2))));
        }
        return new DrainReport(all, 0);
    }

    static Message message(TunnelNotice notice) {
        return Message.of(
                NOTICE,
                notice.kind().name(),
                notice.name(),
                notice.peer().toString(),
                String.valueOf(notice.exposed()),
                notice.reason(),
                String.valueOf(notice.sentBytes()),
                String.valueOf(notice.receivedBytes()));
    }

    /** Returns the notice in a message, or empty if it is another message or a kind that only a later release knows. */
    static Optional<TunnelNotice> notice(Message message) {
        return Arrays.stream(TunnelEvent.Kind.values())
                .filter(kind -> message.is(NOTICE) && kind.name().equals(message.argument(0)))
                .findFirst()
                .map(kind -> new TunnelNotice(
                        kind,
                        message.argument(1),
                        PeerId.parse(message.argument(2)),
                        Boolean.parseBoolean(message.argument(3)),
                        message.argument(4),
                        Long.parseLong(message.argument(5)),
                        Long.parseLong(message.argument(6))));
    }
}
