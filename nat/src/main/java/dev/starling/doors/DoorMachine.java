package dev.starling.doors;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.doors.Talk.Standing;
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
 * {@link DoorConfig#self}, and only once there is a port to map. Each protocol has at most one request in flight.
 */
public final class DoorMachine implements Machine<DatagramInput<DoorCommand>, DatagramOutput<DoorEvent>> {
    private static final long SECOND = 1_000_000_000L;
    /** The minimum interval between renewals (RFC 6887 §11.2.1). */
    private static final long RENEWAL_NS = 4 * SECOND;
    /** The number of transmissions during shutdown, which is low because the caller is waiting. */
    private static final int LAST_TRIES = 2;

    private static final long FAREWELL_NS = 1500 * 1_000_000L;
    private static final int DOORS_MAX = 16;

    private final DoorConfig config;
    /** The protocol sessions, in order of preference. */
    private final List<Talk> talks;

    private final Map<Door, OpenDoor> doors = new LinkedHashMap<>();
    private long lookNs = Env.NEVER;
    private long calls;
    private long nowNs;
    private boolean leaving;
    /**
     * The time at which the shutdown stops waiting for responses. The remaining mappings then expire with their leases.
     */
    private long farewellNs = Env.NEVER;

    private boolean left;
    private @Nullable Env<? super DatagramOutput<DoorEvent>> env;

    public DoorMachine(DoorConfig config) {
        this.config = config;
        talks = List.of(
                new Talk(new PcpWay(config.self(), config.leaseSeconds())),
                new Talk(new NatPmpWay(config.leaseSeconds())),
                new Talk(new UpnpWay(config.router(), config.self(), config.upnpLeaseSeconds())));
    }

    @Override
    public void handle(DatagramInput<DoorCommand> input, Env<? super DatagramOutput<DoorEvent>> lent) {
        if (left) {
            return;
        }
        env = lent;
        nowNs = lent.nowNs();
        try {
            switch (input) {
                case DatagramInput.Received<DoorCommand>(int socket, Endpoint from, byte[] data) ->
                    received(from, data);
                case DatagramInput.Tick<DoorCommand>() -> talks.forEach(this::awaited);
                case DatagramInput.Command<DoorCommand>(DoorCommand command) -> command(command);
                case DatagramInput.SocketOpened<DoorCommand> opened -> {}
                case DatagramInput.SocketFailed<DoorCommand> failed -> {}
            }
            goOn();
        } finally {
            env = null;
        }
    }

    private Env<? super DatagramOutput<DoorEvent>> env() {
        Env<? super DatagramOutput<DoorEvent>> lent = env;
        if (lent == null) {
            throw new IllegalStateException("the environment is available only inside handle()");
        }
        return lent;
    }

    private void tell(DoorEvent event) {
        env().out(new DatagramOutput.Notify<>(event));
    }

    // ---- inputs ----

    private void command(DoorCommand command) {
        switch (command) {
            case DoorCommand.Open(Door door) -> open(door);
            case DoorCommand.Shut(Door door) -> {
                OpenDoor known = doors.get(door);
                if (known != null) {
                    known.shut = true;
                }
            }
            case DoorCommand.Leave() -> leave();
            case DoorCommand.Answered(long call, Bytes data) -> called(call, talk -> answered(talk, data.toArray()));
            case DoorCommand.Unanswered(long call, String reason) ->
                called(call, talk -> step(talk, talk.way.unanswered(Objects.requireNonNull(talk.ask), reason)));
        }
    }

    private void open(Door door) {
        OpenDoor known = doors.get(door);
        if (known != null) {
            known.shut = false;
        } else if (doors.size() < DOORS_MAX && !leaving) {
            byte[] nonce = new byte[PcpCodec.NONCE_BYTES];
            env().random().nextBytes(nonce);
            doors.put(door, new OpenDoor(door, Bytes.wrap(nonce), nowNs));
        } else if (!leaving) {
            tell(new DoorEvent.Failed(door, "a host can map at most " + DOORS_MAX + " ports"));
        }
    }

    private void leave() {
        leaving = true;
        farewellNs = nowNs + FAREWELL_NS;
        // A request in flight may still be granted, so its mapping is deleted as well.
        talks.forEach(Talk::stop);
        doors.values().forEach(door -> door.shut = true);
    }

    private void called(long call, Consumer<Talk> then) {
        for (Talk talk : talks) {
            if (talk.busy() && talk.call == call) {
                then.accept(talk);
                return;
            }
        }
    }

    private void received(Endpoint from, byte[] data) {
        if (!from.ip().equals(config.router())) {
            tell(new DoorEvent.Ignored("not-the-router"));
            return;
        }
        for (Talk talk : talks) {
            Step.Ask ask = talk.ask;
            // An SSDP response may come from any port of the device.
            boolean answers =
                    ask != null && !ask.call() && (ask.port() == from.port() || ask.port() == GatewayText.SEARCH_PORT);
            if (answers && answered(talk, data)) {
                return;
            }
        }
        tell(new DoorEvent.Ignored("no-answer"));
    }

    /** Passes data to the session's pending request, and returns whether it was a response to that request. */
    private boolean answered(Talk talk, byte[] data) {
        Step.Ask ask = talk.ask;
        Step next = ask == null ? null : ask.answered().then(data, nowNs);
        if (next == null) {
            if (ask != null && ask.call()) {
                talk.over(new Step.Refused("the router sent an invalid response"));
            }
            return false;
        }
        step(talk, next);
        if (talk.way.forgotten()) {
            mapAgain(talk);
        }
        return true;
    }

    private void mapAgain(Talk talk) {
        for (OpenDoor door : doors.values()) {
            if (door.by == talk && door.outer != null) {
                // The minimum interval prevents endless renewals if the router's epoch is erratic.
                door.nextNs = Math.max(nowNs, door.sinceNs + RENEWAL_NS);
            }
        }
    }

    // ---- exchanges ----

    private void begin(Talk talk, Step first, Consumer<Step> end) {
        talk.begins(end);
        step(talk, first);
    }

    private void step(Talk talk, Step step) {
        if (step instanceof Step.Ask ask) {
            talk.ask = ask;
            talk.tries = 0;
            talk.waitNs = config.firstWaitNs();
            say(talk, ask);
        } else {
            talk.over(step);
        }
    }

    private void say(Talk talk, Step.Ask ask) {
        talk.tries++;
        if (ask.call()) {
            talk.call = ++calls;
            talk.dueNs = nowNs + config.callWaitNs();
            tell(new DoorEvent.Call(talk.call, ask.port(), Bytes.of(ask.question())));
        } else {
            talk.dueNs = nowNs + talk.waitNs;
            talk.waitNs *= 2;
            env().out(new DatagramOutput.Send<>(
                    0, new Endpoint(config.router(), ask.port()), ask.question().clone()));
            if (ask.port() == GatewayText.SEARCH_PORT && talk.tries > 1) {
                repeatSearch(talk.tries);
            }
        }
    }

    /**
     * Repeats the SSDP search by multicast. The third attempt also searches for the other targets by multicast, and
     * later ones by unicast.
     */
    private void repeatSearch(int tries) {
        List<String> targets = GatewayText.TARGETS;
        env().out(new DatagramOutput.Send<>(0, GatewayText.EVERYBODY, GatewayText.searchEverybody(targets.getFirst())));
        for (String target : targets.subList(1, targets.size())) {
            if (tries == 3) {
                env().out(new DatagramOutput.Send<>(0, GatewayText.EVERYBODY, GatewayText.searchEverybody(target)));
            } else if (tries > 3) {
                Endpoint router = new Endpoint(config.router(), GatewayText.SEARCH_PORT);
                env().out(new DatagramOutput.Send<>(0, router, GatewayText.search(config.router(), target)));
            }
        }
    }

    private void awaited(Talk talk) {
        Step.Ask ask = talk.ask;
        if (ask == null || nowNs < talk.dueNs) {
            return;
        }
        if (ask.call() || talk.tries >= (leaving ? LAST_TRIES : config.tries())) {
            Step next = talk.way.unanswered(ask, "no answer");
            if (next instanceof Step.Refused(String reason)) {
                talk.standing = Standing.SILENT;
                talk.reason = reason;
            }
            step(talk, next);
        } else {
            say(talk, ask);
        }
    }

    // ---- scheduling ----

    private void goOn() {
        for (OpenDoor door : List.copyOf(doors.values())) {
            if (door.shut) {
                shut(door);
            } else if (door.nextNs <= nowNs) {
                map(door);
            }
        }
        if (leaving && (doors.isEmpty() || farewellNs <= nowNs)) {
            left = true;
            tell(new DoorEvent.Left());
        } else if (lookNs <= nowNs) {
            look();
        }
    }

    private void shut(OpenDoor door) {
        Talk by = door.by;
        if (by == null) {
            doors.remove(door.door);
        } else if (!by.busy()) {
            begin(by, by.way.shut(door.wish()), end -> doors.remove(door.door));
        }
    }

    private void map(OpenDoor door) {
        Optional<Talk> way = door.outer != null ? Optional.ofNullable(door.by) : wayFor(door);
        if (way.isEmpty()) {
            return;
        }
        Talk talk = way.get();
        if (!talk.busy()) {
            door.by = talk;
            begin(talk, talk.way.open(door.wish()), end -> mapped(door, talk, end));
        }
    }

    /**
     * Returns the first protocol that the router supports and that has not refused this port. The result is empty while
     * probes are pending, and after all protocols have failed.
     */
    private Optional<Talk> wayFor(OpenDoor door) {
        if (door.failed) {
            // Probe all protocols again, because the router or its settings may have changed.
            door.failed = false;
            talks.forEach(talk -> talk.standing = Standing.UNKNOWN);
        }
        boolean unknown = false;
        for (Talk talk : talks) {
            if (talk.standing == Standing.UNKNOWN) {
                greet(talk);
            }
            unknown |= talk.standing == Standing.UNKNOWN;
            if (!unknown && talk.standing == Standing.SPEAKS && !door.refused.containsKey(talk)) {
                return Optional.of(talk);
            }
        }
        if (!unknown) {
            failed(door);
        }
        return Optional.empty();
    }

    private void greet(Talk talk) {
        if (!talk.busy()) {
            begin(talk, talk.way.greet(), end -> {
                talk.standing = end instanceof Step.Done ? Standing.SPEAKS : Standing.SILENT;
                talk.reason = end instanceof Step.Refused(String reason) ? reason : "";
            });
        }
    }

    private void failed(OpenDoor door) {
        String reason = talks.stream()
                .map(talk -> talk.way.name() + ": " + door.refused.getOrDefault(talk, talk.reason))
                .collect(Collectors.joining("; "));
        door.refused.clear();
        door.nextNs = nowNs + config.againNs();
        door.failed = true;
        tell(new DoorEvent.Failed(door.door, reason));
    }

    private void mapped(OpenDoor door, Talk talk, Step end) {
        if (end instanceof Step.Granted(Endpoint outer, int leaseSeconds)) {
            door.outer = outer;
            door.refused.clear();
            door.sinceNs = nowNs;
            door.untilNs = nowNs + leaseSeconds * SECOND;
            door.nextNs = nowNs + Math.max(RENEWAL_NS, leaseSeconds * SECOND / 2);
            lookNs = Math.min(lookNs, nowNs + config.lookNs());
            tell(new DoorEvent.Opened(door.door, outer, talk.way.name(), leaseSeconds));
            return;
        }
        String reason = end instanceof Step.Refused(String why) ? why : "";
        long leftNs = door.untilNs - nowNs;
        if (door.outer != null && talk.standing == Standing.SILENT && leftNs > 2 * RENEWAL_NS) {
            // The lease is still valid for a while, and the router may only be restarting.
            talk.standing = Standing.SPEAKS;
            door.nextNs = nowNs + leftNs / 2;
            return;
        }
        door.outer = null;
        door.by = null;
        door.refused.put(talk, reason);
    }

    /**
     * Polls the router, whose response reveals a restart. Without polling, a lost mapping would go unnoticed until half
     * the lease had passed.
     */
    private void look() {
        boolean any = doors.values().stream().anyMatch(door -> door.outer != null);
        lookNs = any ? nowNs + config.lookNs() : Env.NEVER;
        List<Talk> used = new ArrayList<>();
        doors.values().forEach(door -> {
            Talk by = door.by;
            if (door.outer != null && by != null && !by.busy() && !used.contains(by)) {
                used.add(by);
            }
        });
        used.forEach(talk -> begin(talk, talk.way.look(), end -> {
            if (talk.standing == Standing.SILENT) {
                // The router may be restarting. A later response will show that.
                talk.standing = Standing.SPEAKS;
            } else if (end instanceof Step.Refused) {
                lost(talk);
            }
        }));
    }

    /**
     * Handles a protocol that no longer works as before, such as UPnP on a changed port. All its ports are mapped from
     * scratch.
     */
    private void lost(Talk talk) {
        talk.standing = Standing.UNKNOWN;
        for (OpenDoor door : doors.values()) {
            if (door.by == talk && !door.shut) {
                door.by = null;
                door.outer = null;
                door.nextNs = nowNs;
            }
        }
    }

    @Override
    public long deadlineNs() {
        if (left) {
            return Env.NEVER;
        }
        long next = Math.min(lookNs, farewellNs);
        for (Talk talk : talks) {
            next = Math.min(next, talk.dueNs);
        }
        for (OpenDoor door : doors.values()) {
            // A mapping that was due has been requested already, or is waiting for a session to become free.
            if (door.nextNs > nowNs) {
                next = Math.min(next, door.nextNs);
            }
        }
        return next;
    }
}
