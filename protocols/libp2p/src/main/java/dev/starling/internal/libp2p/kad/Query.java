package dev.starling.internal.libp2p.kad;

import dev.starling.core.Bytes;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One DHT query, from the command to its result. It finds the peers closest to a key, evaluates their responses, and
 * stores a record on them if the target has one.
 *
 * <p>If implausibly many peers are close to the key, an attacker may be trying to eclipse it. The query then covers the
 * whole region in which the k closest honest peers are expected.
 */
final class Query {
    /**
     * The number of lookups that cover a region: one for the half that differs in the next bit, one for a quarter and
     * one for an eighth.
     */
    private static final int PARTS = 3;

    private final QueryContext context;
    private final QueryTarget target;
    private final Consumer<DhtEvent> events;
    private final LookupStage main;
    private final List<QueryStage> stages = new ArrayList<>();
    private long deadlineNs;
    private int queried;
    private boolean enough;
    private boolean finished;
    /** The number of lookups of the first phase that are still running. */
    private int runningLookups;

    private boolean searched;

    Query(QueryContext context, QueryTarget target, Consumer<DhtEvent> events) {
        this.context = context;
        this.target = target;
        this.events = events;
        main = new LookupStage(context, target.request(), this::onResponse, this::onLookupEnded);
    }

    private boolean onResponse(KadPeer from, KadMessage response, int depth) {
        if (depth >= 0) {
            emit(new DhtEvent.Responded(from, depth));
        }
        enough |= target.onResponse(from, response, this::emit);
        return enough;
    }

    private void emit(DhtEvent event) {
        if (!finished) {
            events.accept(event);
        }
    }

    /**
     * Starts the query.
     *
     * @param seeds peers to query in addition to those in the routing table
     */
    void begin(KadPeer self, List<KadPeer> seeds) {
        // The local store counts like the response of any other node.
        enough = target.onResponse(self, context.localResponse(target.request()), this::emit);
        Set<KadPeer> known = new LinkedHashSet<>(context.closest(main.target()));
        known.addAll(seeds);
        if (enough) {
            store(List.of());
        } else if (known.isEmpty()) {
            target.flush(this::emit);
            DhtEvent outcome = target.outcome(List.of(), List.of(), 0);
            end(
                    outcome instanceof DhtEvent.Failed
                            ? new DhtEvent.Failed(
                                    DhtEvent.Reason.NO_PEERS,
                                    "the DHT routing table is empty: no other node is known; give the peer a bootstrap"
                                            + " address of a DHT node, which must be public unless the DHT uses private addresses")
                            : outcome);
        } else {
            begin(main);
            runningLookups = 1;
            if (context.networkSize().estimate().isEmpty()) {
                runningLookups++;
                estimateNetworkSize(List.copyOf(known));
            }
            main.begin(List.copyOf(known));
        }
    }

    private void begin(QueryStage stage) {
        stages.add(stage);
        deadlineNs = context.env().nowNs() + context.config().lookup().timeoutNs();
    }

    /**
     * Estimates the network size with a lookup of a random key. Without an estimate, a crowded key cannot be detected.
     */
    private void estimateNetworkSize(List<KadPeer> known) {
        Bytes randomKey =
                NetworkSizeEstimator.idNear(main.target(), 0, context.env().random());
        LookupStage[] search = new LookupStage[1];
        search[0] = LookupStage.of(context, randomKey, () -> {
            context.networkSize().addSample(search[0].target(), search[0].closest());
            onLookupEnded();
        });
        begin(search[0]);
        search[0].begin(known);
    }

    private void onLookupEnded() {
        runningLookups--;
        if (finished || searched || (runningLookups > 0 && !enough)) {
            return;
        }
        searched = true;
        queried = main.queried();
        List<KadPeer> closest = main.closest();
        boolean crowded = !enough
                && context.config().lookup().regionMax() > 0
                && context.networkSize().isCrowded(main.target(), closest);
        if (crowded) {
            context.env().out(new KadOutput.Count("kad-crowded"));
            searchRegion(closest);
        } else {
            store(closest);
        }
    }

    // ---- region search around a crowded key

    private void searchRegion(List<KadPeer> closest) {
        stages.clear();
        int bits = context.networkSize().regionBits();
        Set<KadPeer> region = new LinkedHashSet<>();
        int[] left = {PARTS};
        for (int i = 0; i < PARTS; i++) {
            Bytes near = NetworkSizeEstimator.idNear(
                    main.target(), bits + i, context.env().random());
            LookupStage[] search = new LookupStage[1];
            search[0] = LookupStage.of(context, near, () -> {
                queried += search[0].queried();
                search[0].closest().stream()
                        .filter(peer -> KadKey.ofPeer(peer).commonBits(main.target()) >= bits)
                        .forEach(region::add);
                if (--left[0] == 0) {
                    queryRegion(closest, region);
                }
            });
            begin(search[0]);
            List<KadPeer> seeds = new ArrayList<>(context.closest(search[0].target()));
            search[0].begin(seeds);
        }
    }

    private void queryRegion(List<KadPeer> closest, Set<KadPeer> region) {
        region.removeAll(closest);
        List<KadPeer> others =
                region.stream().limit(context.config().lookup().regionMax()).toList();
        List<KadPeer> all = new ArrayList<>(closest);
        all.addAll(others);
        if (!target.needsResponses()) {
            store(all);
            return;
        }
        stages.clear();
        RequestBatch round = new RequestBatch(
                context, others, peer -> Optional.of(target.request()), this::onResponse, () -> store(all));
        begin(round);
        round.begin();
    }

    // ---- store phase and result

    private void store(List<KadPeer> peers) {
        if (finished) {
            return;
        }
        stages.clear();
        target.flush(this::emit);
        if (target.completesBeforeStore()) {
            end(target.outcome(peers, List.of(), queried));
        }
        RequestBatch[] round = new RequestBatch[1];
        round[0] = new RequestBatch(
                context,
                peers,
                target::storeRequest,
                (from, response, depth) -> false,
                () -> end(target.outcome(peers, round[0].responded(), queried)));
        begin(round[0]);
        round[0].begin();
    }

    private void end(DhtEvent outcome) {
        if (!finished) {
            emit(outcome);
            finished = true;
            stages.clear();
        }
    }

    /** Cancels the query, so that it sends no further requests. */
    void cancel() {
        finished = true;
        List.copyOf(stages).forEach(QueryStage::stop);
    }

    boolean isFinished() {
        return finished;
    }

    long deadlineNs() {
        return deadlineNs;
    }

    /** Handles a timeout by ending the current stages with the results that they have. */
    void expire() {
        deadlineNs = context.env().nowNs() + context.config().lookup().timeoutNs();
        List.copyOf(stages).forEach(QueryStage::stop);
    }
}
