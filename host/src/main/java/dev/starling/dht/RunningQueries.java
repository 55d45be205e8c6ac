package dev.starling.dht;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.libp2p.kad.KadInput;
import dev.starling.internal.libp2p.kad.KadWish;
import dev.starling.libp2p.DhtEvent;
import dev.starling.peer.protocol.LinkLoop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * The unfinished queries of one DHT. A query waits for a first node, and its caller can have it repeated if no node has
 * responded, because that result says nothing about the key. Runs on the host's event loop.
 */
final class RunningQueries {
    /** The time after which a query runs with an empty routing table, so that the local store can still answer it. */
    private static final long FIRST_NODE_WAIT_NS = 10_000_000_000L;

    private static final long RETRY_DELAY_NS = 2_000_000_000L;

    private final LinkLoop home;
    private final Consumer<KadInput> machine;
    private final BooleanSupplier hasNodes;
    /** The number of nodes that should store a record. */
    private final int replicas;

    private final Map<Long, Query> queries = new LinkedHashMap<>();
    private long nextNumber;

    RunningQueries(LinkLoop home, Consumer<KadInput> machine, BooleanSupplier hasNodes, int replicas) {
        this.replicas = replicas;
        this.home = home;
        this.machine = machine;
        this.hasNodes = hasNodes;
    }

    /**
     * Starts a query, and returns its number.
     *
     * @param command creates the command from the wall-clock time at which the query starts
     * @param repeats decides whether to repeat a query to which no node has responded, instead of reporting the failure
     */
    long begin(LongFunction<KadWish> command, Consumer<DhtEvent> events, BooleanSupplier repeats) {
        Query query = new Query(command, events, repeats);
        queries.put(query.number, query);
        if (hasNodes.getAsBoolean()) {
            query.submit();
        } else {
            query.defer(FIRST_NODE_WAIT_NS);
        }
        return query.number;
    }

    /** A command that can correct itself after some nodes have not stored it, from the result of one lookup. */
    interface Correctable extends LongFunction<KadWish> {
        KadWish lookup();

        /** Returns whether a value that the lookup has found changes the command. */
        boolean correct(Bytes value);
    }

    /** Starts the deferred queries, after the routing table has gained a node. */
    void startDeferred() {
        for (Query query : List.copyOf(queries.values())) {
            if (query.deferred) {
                query.submit();
            }
        }
    }

    void onEvent(long number, DhtEvent event) {
        Query query = queries.get(number);
        if (query != null) {
            query.onEvent(event);
        }
    }

    void cancel(long number) {
        Query query = queries.get(number);
        if (query != null) {
            query.remove();
            machine.accept(new KadInput.GiveUp(number));
        }
    }

    void failAll(DhtEvent failure) {
        for (Query query : List.copyOf(queries.values())) {
            query.remove();
            query.events.accept(failure);
        }
    }

    private final class Query {
        private final long number = nextNumber++;
        private final LinkLoop.Timer timer = home.timer(this::submit);
        private final LongFunction<KadWish> command;
        private final Consumer<DhtEvent> events;
        private final BooleanSupplier repeats;
        private boolean deferred;
        private int responses;
        private boolean seeksClosest;
        private boolean lookedUp;
        private boolean corrected;

        Query(LongFunction<KadWish> command, Consumer<DhtEvent> events, BooleanSupplier repeats) {
            this.command = command;
            this.events = events;
            this.repeats = repeats;
        }

        void defer(long delayNs) {
            deferred = true;
            timer.at(home.nowNs() + delayNs);
        }

        private void stopWaiting() {
            deferred = false;
            timer.at(Env.NEVER);
        }

        void submit() {
            stopWaiting();
            KadWish made;
            try {
                made = command.apply(home.epochMs());
            } catch (IllegalArgumentException invalid) {
                onEvent(new DhtEvent.Failed(DhtEvent.Reason.INVALID, String.valueOf(invalid.getMessage())));
                return;
            }
            seeksClosest = made instanceof KadWish.Closest;
            machine.accept(new KadInput.Begin(number, made));
        }

        void onEvent(DhtEvent event) {
            responses += event instanceof DhtEvent.Responded ? 1 : 0;
            boolean answered = responses > 0;
            if (seeksClosest
                    && !answered
                    && event instanceof DhtEvent.Done done
                    && done.peers().isEmpty()) {
                onEvent(new DhtEvent.Failed(DhtEvent.Reason.NO_PEERS, "no other DHT node is known or has responded"));
                return;
            }
            if (event instanceof DhtEvent.Failed failure
                    && !answered
                    && failure.reason() != DhtEvent.Reason.INVALID
                    && repeats.getAsBoolean()) {
                defer(RETRY_DELAY_NS);
                return;
            }
            if (!lookedUp && command instanceof Correctable correctable && mayHaveBeenRefused(event)) {
                lookedUp = true;
                begin(epochMs -> correctable.lookup(), news -> onLookup(correctable, news, event), () -> false);
                return;
            }
            if (event instanceof DhtEvent.Done || event instanceof DhtEvent.Failed) {
                remove();
            }
            events.accept(event);
        }

        /** A node refuses a record by resetting the stream, which looks like any other failure. */
        private boolean mayHaveBeenRefused(DhtEvent event) {
            return (event instanceof DhtEvent.Failed failure && failure.reason() == DhtEvent.Reason.REFUSED)
                    || (event instanceof DhtEvent.Done done && done.peers().size() < Math.min(responses, replicas));
        }

        private void onLookup(Correctable correctable, DhtEvent event, DhtEvent result) {
            if (event instanceof DhtEvent.Value(Bytes value)) {
                corrected |= correctable.correct(value);
            } else if ((event instanceof DhtEvent.Done || event instanceof DhtEvent.Failed)
                    && queries.containsKey(number)) {
                if (corrected) {
                    defer(0);
                } else {
                    onEvent(result);
                }
            }
        }

        void remove() {
            stopWaiting();
            queries.remove(number);
        }
    }
}
