package dev.starling.kad;

import dev.starling.core.Bytes;
import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;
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
final class Quest {
    /**
     * The number of lookups that cover a region: one for the half that differs in the next bit, one for a quarter and
     * one for an eighth.
     */
    private static final int PARTS = 3;

    private final Member member;
    private final Aim aim;
    private final Consumer<KadNews> teller;
    private final Search main;
    private final List<Stage> stages = new ArrayList<>();
    private long deadlineNs;
    private int asked;
    private boolean enough;
    private boolean over;
    /** The number of lookups of the first phase that are still running. */
    private int open;

    private boolean searched;

    Quest(Member member, Aim aim, Consumer<KadNews> teller) {
        this.member = member;
        this.aim = aim;
        this.teller = teller;
        main = new Search(member, aim.question(), this::heard, this::partEnded);
    }

    private boolean heard(KadPeer from, KadMessage answer, int depth) {
        if (depth >= 0) {
            tell(new KadNews.Heard(from, depth));
        }
        enough |= aim.heard(from, answer, this::tell);
        return enough;
    }

    private void tell(KadNews news) {
        if (!over) {
            teller.accept(news);
        }
    }

    /**
     * Starts the query.
     *
     * @param seeds peers to query in addition to those in the routing table
     */
    void begin(KadPeer self, List<KadPeer> seeds) {
        // The local store counts like the response of any other node.
        enough = aim.heard(self, member.answer(aim.question()), this::tell);
        Set<KadPeer> known = new LinkedHashSet<>(member.closest(main.target()));
        known.addAll(seeds);
        if (enough) {
            leave(List.of());
        } else if (known.isEmpty()) {
            aim.flush(this::tell);
            KadNews outcome = aim.outcome(List.of(), List.of(), 0);
            end(
                    outcome instanceof KadNews.Failed
                            ? new KadNews.Failed(
                                    KadNews.Reason.ALONE, "the DHT routing table is empty: no other node is known")
                            : outcome);
        } else {
            begin(main);
            open = 1;
            if (member.size().peers().isEmpty()) {
                open++;
                measure(List.copyOf(known));
            }
            main.begin(List.copyOf(known));
        }
    }

    private void begin(Stage stage) {
        stages.add(stage);
        deadlineNs = member.env().nowNs() + member.config().search().timeoutNs();
    }

    /**
     * Estimates the network size with a lookup of a random key. Without an estimate, a crowded key cannot be detected.
     */
    private void measure(List<KadPeer> known) {
        Bytes anywhere = NetworkSize.idNear(main.target(), 0, member.env().random());
        Search[] search = new Search[1];
        search[0] = Search.of(member, anywhere, () -> {
            member.size().seen(search[0].target(), search[0].closest());
            partEnded();
        });
        begin(search[0]);
        search[0].begin(known);
    }

    private void partEnded() {
        open--;
        if (over || searched || (open > 0 && !enough)) {
            return;
        }
        searched = true;
        asked = main.asked();
        List<KadPeer> closest = main.closest();
        boolean crowded = !enough
                && member.config().search().regionMax() > 0
                && member.size().isCrowded(main.target(), closest);
        if (crowded) {
            member.env().out(new KadOutput.Count("kad-crowded"));
            region(closest);
        } else {
            leave(closest);
        }
    }

    // ---- region search around a crowded key

    private void region(List<KadPeer> closest) {
        stages.clear();
        int bits = member.size().regionBits();
        Set<KadPeer> region = new LinkedHashSet<>();
        int[] left = {PARTS};
        for (int i = 0; i < PARTS; i++) {
            Bytes near =
                    NetworkSize.idNear(main.target(), bits + i, member.env().random());
            Search[] search = new Search[1];
            search[0] = Search.of(member, near, () -> {
                asked += search[0].asked();
                search[0].closest().stream()
                        .filter(peer -> peer.key().commonBits(main.target()) >= bits)
                        .forEach(region::add);
                if (--left[0] == 0) {
                    hear(closest, region);
                }
            });
            begin(search[0]);
            List<KadPeer> seeds = new ArrayList<>(member.closest(search[0].target()));
            search[0].begin(seeds);
        }
    }

    private void hear(List<KadPeer> closest, Set<KadPeer> region) {
        region.removeAll(closest);
        List<KadPeer> others =
                region.stream().limit(member.config().search().regionMax()).toList();
        List<KadPeer> all = new ArrayList<>(closest);
        all.addAll(others);
        if (!aim.listens()) {
            leave(all);
            return;
        }
        stages.clear();
        Round round = new Round(member, others, peer -> Optional.of(aim.question()), this::heard, () -> leave(all));
        begin(round);
        round.begin();
    }

    // ---- store phase and result

    private void leave(List<KadPeer> with) {
        if (over) {
            return;
        }
        stages.clear();
        aim.flush(this::tell);
        if (aim.isKnownBefore()) {
            end(aim.outcome(with, List.of(), asked));
        }
        Round[] round = new Round[1];
        round[0] = new Round(
                member,
                with,
                aim::leaves,
                (from, answer, depth) -> false,
                () -> end(aim.outcome(with, round[0].taken(), asked)));
        begin(round[0]);
        round[0].begin();
    }

    private void end(KadNews outcome) {
        if (!over) {
            tell(outcome);
            over = true;
            stages.clear();
        }
    }

    /** Cancels the query, so that it sends no further requests. */
    void giveUp() {
        over = true;
        List.copyOf(stages).forEach(Stage::stop);
    }

    boolean isOver() {
        return over;
    }

    long deadlineNs() {
        return deadlineNs;
    }

    /** Handles a timeout by ending the current stages with the results that they have. */
    void expire() {
        deadlineNs = member.env().nowNs() + member.config().search().timeoutNs();
        List.copyOf(stages).forEach(Stage::stop);
    }
}
