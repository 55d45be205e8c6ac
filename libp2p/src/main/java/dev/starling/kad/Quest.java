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
 * From a wish to its outcome: finds the peers that are closest to a key, hears them, and leaves with them what is to be kept. Where more
 * live around the key than can be, somebody may want to hide what is there; then all are heard who live where the closest would by chance.
 */
final class Quest {
    /** In how many parts a region is looked through: the half that differs in the next bit, a quarter, an eighth. */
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
    /** Searches of the first part that are under way. */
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

    /** @param seeds peers to ask beside those that are known */
    void begin(KadPeer self, List<KadPeer> seeds) {
        // What was left here is as good as what others have.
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
                            ? new KadNews.Failed(KadNews.Reason.ALONE, "no other member of the network is known here")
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

    /** Without an idea of how many members there are nobody can say how many live around a key by chance. */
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

    // ---- around a crowded key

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

    // ---- the end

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

    /** Nobody waits for it any more: nobody else is asked. */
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

    /** The time is over: what there is has to do. */
    void expire() {
        deadlineNs = member.env().nowNs() + member.config().search().timeoutNs();
        List.copyOf(stages).forEach(Stage::stop);
    }
}
