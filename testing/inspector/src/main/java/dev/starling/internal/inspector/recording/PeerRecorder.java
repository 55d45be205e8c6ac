package dev.starling.internal.inspector.recording;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.groups.SrpObserver;
import dev.starling.internal.host.observe.PeerObserver;
import dev.starling.internal.host.observe.PeerObservers;
import dev.starling.internal.inspector.recording.Entry.Link;
import dev.starling.internal.inspector.recording.Entry.Span;
import dev.starling.internal.inspector.recording.Publications.Publication;
import dev.starling.internal.libp2p.gossipsub.GossipOutput;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.libp2p.swarm.ConnectionOutput;
import dev.starling.internal.libp2p.swarm.SwarmInput;
import dev.starling.internal.libp2p.swarm.SwarmOutput;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpEvent;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Records the events of one peer from its registration until it closes. */
final class PeerRecorder implements PeerObserver, SrpObserver {
    /** The limit for each sort of request that awaits its result. */
    private static final int PENDING_MAX = 4096;

    private final Recorder recorder;
    private final Recording recording;
    private final Publications publications;
    private final PeerObservers source;
    private final Lane lane;
    private final Map<Long, ConnectionEnd> connections = new LinkedHashMap<>();
    private final Map<Bytes, Link> srpLinks = new LinkedHashMap<>();
    private final Map<Long, Span> dials = BoundedMap.fifo(PENDING_MAX);
    private final Map<Long, Publication> topicRequests = BoundedMap.fifo(PENDING_MAX);
    private final Map<Long, Publication> groupRequests = BoundedMap.fifo(PENDING_MAX);

    PeerRecorder(Recorder recorder, PeerObservers source, Lane lane) {
        this.recorder = recorder;
        this.source = source;
        this.lane = lane;
        recording = recorder.recording;
        publications = recorder.publications;
    }

    List<Link> openLinks() {
        List<Link> links = new ArrayList<>(srpLinks.values());
        connections.values().forEach(end -> links.add(end.link));
        return links;
    }

    ConnectionEnd connected(Connection connection, PeerId remote, boolean preexisting) {
        return connections.computeIfAbsent(
                connection.number(),
                key -> new ConnectionEnd(
                        recording,
                        recorder.matcher,
                        link(recording.lanes.of(remote), Route.of(connection)),
                        preexisting));
    }

    private Link link(Lane remote, Route route) {
        return new Link(recording.nowNs(), Entry.OPEN, lane, remote, route, "");
    }

    @Override
    public void swarmInput(SwarmInput input) {
        synchronized (recorder) {
            if (input instanceof SwarmInput.Secured secured) {
                endDial(secured.link(), "");
            } else if (input instanceof SwarmInput.Gone gone) {
                endDial(gone.link(), gone.reason());
            }
        }
    }

    @Override
    public void swarmOutput(SwarmOutput output) {
        synchronized (recorder) {
            switch (output) {
                case SwarmOutput.Dial dial -> {
                    Lane remote = dial.expected().map(recording.lanes::of).orElse(lane);
                    Span span = recording.span(Kind.DIAL, "dial", lane, remote, recording.nowNs());
                    span.detail = Texts.line(dial.address().toString());
                    dials.put(dial.link(), span);
                }
                case SwarmOutput.Drop drop -> endDial(drop.link(), drop.reason());
                case SwarmOutput.Unreachable failed ->
                    recording.connectFailures.add(
                            recording.note(lane, "connection", "cannot connect: " + failed.reason(), null));
                default -> {}
            }
        }
    }

    private void endDial(long link, String error) {
        Span span = dials.remove(link);
        if (span != null) {
            span.end(recording.nowNs(), Texts.line(error));
        }
    }

    @Override
    public void connectionInput(Connection connection, ConnectionInput input) {
        synchronized (recorder) {
            with(connection, end -> end.input(input));
        }
    }

    @Override
    public void connectionOutput(Connection connection, ConnectionOutput output) {
        synchronized (recorder) {
            if (output instanceof ConnectionOutput.Ready ready) {
                connected(connection, ready.channel().remoteId(), false);
            } else if ((output instanceof ConnectionOutput.Opened || output instanceof ConnectionOutput.Accepted)
                    && connection.isOpen()) {
                // The peer may have been registered between the handshake and the swarm's decision to keep the
                // connection.
                connected(connection, connection.remote(), true).output(output);
            } else {
                with(connection, end -> end.output(output));
            }
        }
    }

    @Override
    public void connectionEnded(Connection connection, String code, String reason) {
        synchronized (recorder) {
            with(connection, end -> end.ended(Texts.line(reason + " (" + code + ")")));
            connections.remove(connection.number());
        }
    }

    private void with(Connection connection, Consumer<ConnectionEnd> action) {
        ConnectionEnd end = connections.get(connection.number());
        if (end != null) {
            action.accept(end);
        }
    }

    @Override
    public void connectFailed(PeerException cause) {
        synchronized (recorder) {
            recording.warnings.add(
                    recording.note(lane, "network", "connect failed: " + cause.getMessage(), recorder.servedSpan()));
        }
    }

    @Override
    public void streamOpened(Connection connection, long stream, Thread opener) {
        synchronized (recorder) {
            Span served = recorder.handlers.get(opener);
            if (served != null) {
                with(connection, end -> end.with(stream, opened -> opened.span.parent = served.id));
            }
        }
    }

    @Override
    public void handlerStarted(Connection connection, long stream) {
        synchronized (recorder) {
            with(
                    connection,
                    end -> end.with(stream, served -> recorder.handlers.put(Thread.currentThread(), served.span)));
        }
    }

    @Override
    public void handlerFailed(Exception cause) {
        synchronized (recorder) {
            Span served = recorder.servedSpan();
            String text =
                    (served == null ? "a stream handler" : "the handler of " + served.kind.name()) + " threw " + cause;
            if (served != null) {
                served.error = Texts.line(text);
            }
            recording.warnings.add(recording.note(lane, "warning", text, served));
        }
    }

    @Override
    public void handlerEnded() {
        synchronized (recorder) {
            recorder.handlers.remove(Thread.currentThread());
        }
    }

    @Override
    public void topicPublish(long token, String topic, Bytes message) {
        synchronized (recorder) {
            topicRequests.put(token, begin(Kind.ofTopic(topic), "publish", message));
        }
    }

    @Override
    public void gossipOutput(GossipOutput output) {
        synchronized (recorder) {
            if (output instanceof GossipOutput.Published published) {
                published(topicRequests.remove(published.token()), published.id());
            } else if (output instanceof GossipOutput.Delivered(Bytes id, var message, PeerId via)) {
                publications.delivered(
                        Kind.ofTopic(message.topic()), id, lane, recording.lanes.of(via), message.content());
            }
        }
    }

    private Publication begin(Kind kind, String role, Bytes message) {
        return publications.begin(kind, role, lane, message, recorder.servedSpan());
    }

    private void published(@Nullable Publication publication, Bytes id) {
        if (publication != null) {
            publications.published(publication, id);
        }
    }

    @Override
    public void srpCommand(SrpCommand command) {
        synchronized (recorder) {
            switch (command) {
                case SrpCommand.Publish publish ->
                    groupRequests.put(
                            publish.token(),
                            begin(Kind.ofGroup(publish.keys().subclusterId()), "publish", publish.message()));
                case SrpCommand.AwaitedStream awaited -> srpCommand(awaited.stream());
                case SrpCommand.Stream send -> {
                    Publication sent = begin(Kind.ofGroup(send.keys().subclusterId()), "send", send.message());
                    groupRequests.put(send.token(), sent);
                    publications.sentDirectly(sent, recording.lanes.ofSrpId(send.to()), send.message());
                }
                default -> {}
            }
        }
    }

    @Override
    public void srpEvent(SrpEvent event) {
        synchronized (recorder) {
            switch (event) {
                case SrpEvent.Connected connected -> {
                    endSrpLink(connected.peerId(), "the path changed");
                    Route route = new Route("srp", connected.path() == SrpEvent.Path.PROXIED);
                    srpLinks.put(connected.peerId(), link(recording.lanes.ofSrpId(connected.peerId()), route));
                }
                case SrpEvent.Disconnected(Bytes peerId) -> endSrpLink(peerId, "the neighbour was removed");
                case SrpEvent.Published(long token, List<Bytes> ids) ->
                    published(groupRequests.remove(token), ids.getFirst());
                case SrpEvent.Delivered got ->
                    publications.delivered(
                            Kind.ofGroup(got.subclusterId()),
                            got.packetId(),
                            lane,
                            recording.lanes.others(),
                            got.message());
                case SrpEvent.Streamed got ->
                    publications.receivedDirectly(
                            Kind.ofGroup(got.subclusterId()), recording.lanes.ofSrpId(got.from()), lane, got.message());
                case SrpEvent.Sent(long token) -> groupRequests.remove(token);
                case SrpEvent.Failed(long token, String reason) -> {
                    Publication failed = groupRequests.remove(token);
                    if (failed != null) {
                        failed.span().end(recording.nowNs(), Texts.line(reason));
                    }
                }
                default -> {}
            }
        }
    }

    private void endSrpLink(Bytes peerId, String reason) {
        Link link = srpLinks.remove(peerId);
        if (link != null) {
            recording.closedLinks.add(link.closed(recording.nowNs(), reason));
        }
    }

    @Override
    public void srpPacketStored(Bytes packetId, Bytes from) {
        synchronized (recorder) {
            publications.reached(packetId, lane, recording.lanes.ofSrpId(from));
        }
    }

    @Override
    public void warning(String what, String why) {
        synchronized (recorder) {
            recording.warnings.add(recording.note(lane, "network", what + ": " + why, null));
        }
    }

    @Override
    public void closed(String reason) {
        synchronized (recorder) {
            String why = Texts.line("the peer stopped (" + reason + ")");
            connections.values().forEach(end -> end.ended(why));
            connections.clear();
            List.copyOf(srpLinks.keySet()).forEach(peerId -> endSrpLink(peerId, why));
            dials.values().forEach(span -> span.end(recording.nowNs(), why));
            recording.lifecycle.add(recording.note(lane, "down", reason, null));
            recorder.handlers.values().removeIf(span -> span.lane.equals(lane));
            recorder.peers.remove(source);
            source.remove(this);
        }
    }
}
