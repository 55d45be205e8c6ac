package dev.starling.internal.nat.portmapping;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.nat.portmapping.MappingSession.Support;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The port mapper, which creates and renews port mappings on one router. It sends from socket 0, which is bound to
 * {@link PortMappingConfig#self}, and only once there is a port to map. Each protocol has at most one request in flight.
 */
public final class PortMappingMachine
        implements Machine<DatagramInput<PortMappingCommand>, DatagramOutput<PortMappingEvent>> {
    /** The minimum interval between renewals (RFC 6887 §11.2.1). */
    private static final long RENEWAL_NS = 4 * SECOND;
    /** The number of transmissions during shutdown, which is low because the caller is waiting. */
    private static final int SHUTDOWN_TRIES = 2;

    private static final long SHUTDOWN_TIMEOUT_NS = 1500 * 1_000_000L;
    private static final int MAPPINGS_MAX = 16;

    private final PortMappingConfig config;
    /** The protocol sessions, in order of preference. */
    private final List<MappingSession> sessions;

    private final Map<PortMapping, MappingState> mappings = new LinkedHashMap<>();
    private long nextPollNs = Env.NEVER;
    private long calls;
    private long nowNs;
    private boolean leaving;
    /**
     * The time at which the shutdown stops waiting for responses. The remaining mappings then expire with their leases.
     */
    private long shutdownDeadlineNs = Env.NEVER;

    private boolean left;
    private @Nullable Env<? super DatagramOutput<PortMappingEvent>> env;

    public PortMappingMachine(PortMappingConfig config) {
        this.config = config;
        sessions = List.of(
                new MappingSession(new PcpClient(config.self(), config.leaseSeconds())),
                new MappingSession(new NatPmpClient(config.leaseSeconds())),
                new MappingSession(new UpnpClient(config.router(), config.self(), config.upnpLeaseSeconds())));
    }

    @Override
    public void handle(DatagramInput<PortMappingCommand> input, Env<? super DatagramOutput<PortMappingEvent>> current) {
        if (left) {
            return;
        }
        env = current;
        nowNs = current.nowNs();
        try {
            switch (input) {
                case DatagramInput.Received<PortMappingCommand>(int socket, Endpoint from, byte[] data) ->
                    onDatagram(from, data);
                case DatagramInput.Tick<PortMappingCommand>() -> sessions.forEach(this::checkTimeout);
                case DatagramInput.Command<PortMappingCommand>(PortMappingCommand command) -> command(command);
                case DatagramInput.SocketOpened<PortMappingCommand> opened -> {}
                case DatagramInput.SocketFailed<PortMappingCommand> failed -> {}
            }
            advance();
        } finally {
            env = null;
        }
    }

    private Env<? super DatagramOutput<PortMappingEvent>> env() {
        Env<? super DatagramOutput<PortMappingEvent>> current = env;
        if (current == null) {
            throw new IllegalStateException("the environment is available only inside handle()");
        }
        return current;
    }

    private void emit(PortMappingEvent event) {
        env().out(new DatagramOutput.Notify<>(event));
    }

    // ---- inputs ----

    private void command(PortMappingCommand command) {
        switch (command) {
            case PortMappingCommand.Open(PortMapping mapping) -> open(mapping);
            case PortMappingCommand.Shut(PortMapping mapping) -> {
                MappingState known = mappings.get(mapping);
                if (known != null) {
                    known.deleting = true;
                }
            }
            case PortMappingCommand.Leave() -> leave();
            case PortMappingCommand.Answered(long call, Bytes data) ->
                withSessionOf(call, session -> onResponse(session, data.toArray()));
            case PortMappingCommand.Unanswered(long call, String reason) ->
                withSessionOf(
                        call,
                        session -> step(
                                session,
                                session.protocol.onNoResponse(Objects.requireNonNull(session.request), reason)));
        }
    }

    private void open(PortMapping mapping) {
        MappingState known = mappings.get(mapping);
        if (known != null) {
            known.deleting = false;
        } else if (mappings.size() < MAPPINGS_MAX && !leaving) {
            byte[] nonce = new byte[PcpCodec.NONCE_BYTES];
            env().random().nextBytes(nonce);
            mappings.put(mapping, new MappingState(mapping, Bytes.wrap(nonce), nowNs));
        } else if (!leaving) {
            emit(new PortMappingEvent.Failed(mapping, "a host can map at most " + MAPPINGS_MAX + " ports"));
        }
    }

    private void leave() {
        leaving = true;
        shutdownDeadlineNs = nowNs + SHUTDOWN_TIMEOUT_NS;
        // A request in flight may still be granted, so its mapping is deleted as well.
        sessions.forEach(MappingSession::stop);
        mappings.values().forEach(mapping -> mapping.deleting = true);
    }

    private void withSessionOf(long call, Consumer<MappingSession> then) {
        for (MappingSession session : sessions) {
            if (session.isBusy() && session.call == call) {
                then.accept(session);
                return;
            }
        }
    }

    private void onDatagram(Endpoint from, byte[] data) {
        if (!from.ip().equals(config.router())) {
            emit(new PortMappingEvent.Ignored("not-the-router"));
            return;
        }
        for (MappingSession session : sessions) {
            MappingStep.Request request = session.request;
            // An SSDP response may come from any port of the device.
            boolean matches = request != null
                    && !request.http()
                    && (request.port() == from.port() || request.port() == UpnpMessages.SEARCH_PORT);
            if (matches && onResponse(session, data)) {
                return;
            }
        }
        emit(new PortMappingEvent.Ignored("no-answer"));
    }

    /** Passes data to the session's pending request, and returns whether it was a response to that request. */
    private boolean onResponse(MappingSession session, byte[] data) {
        MappingStep.Request request = session.request;
        MappingStep next = request == null ? null : request.handler().handle(data, nowNs);
        if (next == null) {
            if (request != null && request.http()) {
                session.complete(new MappingStep.Refused("the router sent an invalid response"));
            }
            return false;
        }
        step(session, next);
        if (session.protocol.takeStateLost()) {
            mapAgain(session);
        }
        return true;
    }

    private void mapAgain(MappingSession session) {
        for (MappingState mapping : mappings.values()) {
            if (mapping.session == session && mapping.external != null) {
                // The minimum interval prevents endless renewals if the router's epoch is erratic.
                mapping.nextNs = Math.max(nowNs, mapping.sinceNs + RENEWAL_NS);
            }
        }
    }

    // ---- exchanges ----

    private void begin(MappingSession session, MappingStep first, Consumer<MappingStep> end) {
        session.setCallback(end);
        step(session, first);
    }

    private void step(MappingSession session, MappingStep step) {
        if (step instanceof MappingStep.Request request) {
            session.request = request;
            session.tries = 0;
            session.timeoutNs = config.firstWaitNs();
            transmit(session, request);
        } else {
            session.complete(step);
        }
    }

    private void transmit(MappingSession session, MappingStep.Request request) {
        session.tries++;
        if (request.http()) {
            session.call = ++calls;
            session.dueNs = nowNs + config.callWaitNs();
            emit(new PortMappingEvent.Call(session.call, request.port(), Bytes.of(request.payload())));
        } else {
            session.dueNs = nowNs + session.timeoutNs;
            session.timeoutNs *= 2;
            env().out(new DatagramOutput.Send<>(
                    0,
                    new Endpoint(config.router(), request.port()),
                    request.payload().clone()));
            if (request.port() == UpnpMessages.SEARCH_PORT && session.tries > 1) {
                repeatSearch(session.tries);
            }
        }
    }

    /**
     * Repeats the SSDP search by multicast. The third attempt also searches for the other targets by multicast, and
     * later ones by unicast.
     */
    private void repeatSearch(int tries) {
        List<String> targets = UpnpMessages.TARGETS;
        env().out(new DatagramOutput.Send<>(
                0, UpnpMessages.MULTICAST_GROUP, UpnpMessages.multicastSearch(targets.getFirst())));
        for (String target : targets.subList(1, targets.size())) {
            if (tries == 3) {
                env().out(new DatagramOutput.Send<>(
                        0, UpnpMessages.MULTICAST_GROUP, UpnpMessages.multicastSearch(target)));
            } else if (tries > 3) {
                Endpoint router = new Endpoint(config.router(), UpnpMessages.SEARCH_PORT);
                env().out(new DatagramOutput.Send<>(0, router, UpnpMessages.search(config.router(), target)));
            }
        }
    }

    private void checkTimeout(MappingSession session) {
        MappingStep.Request request = session.request;
        if (request == null || nowNs < session.dueNs) {
            return;
        }
        if (request.http() || session.tries >= (leaving ? SHUTDOWN_TRIES : config.tries())) {
            MappingStep next = session.protocol.onNoResponse(request, "no answer");
            if (next instanceof MappingStep.Refused(String reason)) {
                session.support = Support.SILENT;
                session.reason = reason;
            }
            step(session, next);
        } else {
            transmit(session, request);
        }
    }

    // ---- scheduling ----

    private void advance() {
        for (MappingState mapping : List.copyOf(mappings.values())) {
            if (mapping.deleting) {
                unmap(mapping);
            } else if (mapping.nextNs <= nowNs) {
                map(mapping);
            }
        }
        if (leaving && (mappings.isEmpty() || shutdownDeadlineNs <= nowNs)) {
            left = true;
            emit(new PortMappingEvent.Left());
        } else if (nextPollNs <= nowNs) {
            poll();
        }
    }

    private void unmap(MappingState mapping) {
        MappingSession by = mapping.session;
        if (by == null) {
            mappings.remove(mapping.localPort);
        } else if (!by.isBusy()) {
            begin(by, by.protocol.deleteMapping(mapping.request()), end -> mappings.remove(mapping.localPort));
        }
    }

    private void map(MappingState mapping) {
        Optional<MappingSession> selected =
                mapping.external != null ? Optional.ofNullable(mapping.session) : sessionFor(mapping);
        if (selected.isEmpty()) {
            return;
        }
        MappingSession session = selected.get();
        if (!session.isBusy()) {
            mapping.session = session;
            begin(
                    session,
                    session.protocol.createMapping(mapping.request()),
                    end -> onMapResult(mapping, session, end));
        }
    }

    /**
     * Returns the first protocol that the router supports and that has not refused this port. The result is empty while
     * probes are pending, and after all protocols have failed.
     */
    private Optional<MappingSession> sessionFor(MappingState mapping) {
        if (mapping.failed) {
            // Probe all protocols again, because the router or its settings may have changed.
            mapping.failed = false;
            sessions.forEach(session -> session.support = Support.UNKNOWN);
        }
        boolean unknown = false;
        for (MappingSession session : sessions) {
            if (session.support == Support.UNKNOWN) {
                probe(session);
            }
            unknown |= session.support == Support.UNKNOWN;
            if (!unknown && session.support == Support.SPEAKS && !mapping.refused.containsKey(session)) {
                return Optional.of(session);
            }
        }
        if (!unknown) {
            onAllFailed(mapping);
        }
        return Optional.empty();
    }

    private void probe(MappingSession session) {
        if (!session.isBusy()) {
            begin(session, session.protocol.probe(), end -> {
                session.support = end instanceof MappingStep.Done ? Support.SPEAKS : Support.SILENT;
                session.reason = end instanceof MappingStep.Refused(String reason) ? reason : "";
            });
        }
    }

    private void onAllFailed(MappingState mapping) {
        String reason = sessions.stream()
                .map(session -> session.protocol.name() + ": " + mapping.refused.getOrDefault(session, session.reason))
                .collect(Collectors.joining("; "));
        mapping.refused.clear();
        mapping.nextNs = nowNs + config.againNs();
        mapping.failed = true;
        emit(new PortMappingEvent.Failed(mapping.localPort, reason));
    }

    private void onMapResult(MappingState mapping, MappingSession session, MappingStep end) {
        if (end instanceof MappingStep.Granted(Endpoint outer, int leaseSeconds)) {
            mapping.external = outer;
            mapping.refused.clear();
            mapping.sinceNs = nowNs;
            mapping.untilNs = nowNs + leaseSeconds * SECOND;
            mapping.nextNs = nowNs + Math.max(RENEWAL_NS, leaseSeconds * SECOND / 2);
            nextPollNs = Math.min(nextPollNs, nowNs + config.lookNs());
            emit(new PortMappingEvent.Opened(mapping.localPort, outer, session.protocol.name(), leaseSeconds));
            return;
        }
        String reason = end instanceof MappingStep.Refused(String why) ? why : "";
        long leftNs = mapping.untilNs - nowNs;
        if (mapping.external != null && session.support == Support.SILENT && leftNs > 2 * RENEWAL_NS) {
            // The lease is still valid for a while, and the router may only be restarting.
            session.support = Support.SPEAKS;
            mapping.nextNs = nowNs + leftNs / 2;
            return;
        }
        mapping.external = null;
        mapping.session = null;
        mapping.refused.put(session, reason);
    }

    /**
     * Polls the router, whose response reveals a restart. Without polling, a lost mapping would go unnoticed until half
     * the lease had passed.
     */
    private void poll() {
        boolean any = mappings.values().stream().anyMatch(mapping -> mapping.external != null);
        nextPollNs = any ? nowNs + config.lookNs() : Env.NEVER;
        List<MappingSession> used = new ArrayList<>();
        mappings.values().forEach(mapping -> {
            MappingSession by = mapping.session;
            if (mapping.external != null && by != null && !by.isBusy() && !used.contains(by)) {
                used.add(by);
            }
        });
        used.forEach(session -> begin(session, session.protocol.poll(), end -> {
            if (session.support == Support.SILENT) {
                // The router may be restarting. A later response will show that.
                session.support = Support.SPEAKS;
            } else if (end instanceof MappingStep.Refused) {
                resetSession(session);
            }
        }));
    }

    /**
     * Handles a protocol that no longer works as before, such as UPnP on a changed port. All its ports are mapped from
     * scratch.
     */
    private void resetSession(MappingSession session) {
        session.support = Support.UNKNOWN;
        for (MappingState mapping : mappings.values()) {
            if (mapping.session == session && !mapping.deleting) {
                mapping.session = null;
                mapping.external = null;
                mapping.nextNs = nowNs;
            }
        }
    }

    @Override
    public long deadlineNs() {
        if (left) {
            return Env.NEVER;
        }
        long next = Math.min(nextPollNs, shutdownDeadlineNs);
        for (MappingSession session : sessions) {
            next = Math.min(next, session.dueNs);
        }
        for (MappingState mapping : mappings.values()) {
            // A mapping that was due has been requested already, or is waiting for a session to become free.
            if (mapping.nextNs > nowNs) {
                next = Math.min(next, mapping.nextNs);
            }
        }
        return next;
    }
}
