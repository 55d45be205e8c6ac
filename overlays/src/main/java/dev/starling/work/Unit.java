package dev.starling.work;

import dev.starling.work.JobMachine.Stage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A unit that somebody has, or had. */
final class Unit {
    /** What one worker says. */
    static final class Vote {
        final Hand hand;
        final Answer answer;
        /** Whether the worker has heard what came of it. */
        boolean judged;

        boolean credited;

        Vote(Hand hand, Answer answer) {
            this.hand = hand;
            this.answer = answer;
        }
    }

    final int number;
    final List<Vote> votes = new ArrayList<>(2);
    final List<LentUnit> leases = new ArrayList<>(2);
    /** Who had it and was not heard of in time; the answer counts when it comes after all. */
    final List<Hand> late = new ArrayList<>(0);

    /** Answers that have to agree; decided when the first one gets it. */
    int needed;
    /** Leases that came to nothing. */
    int tries;

    @Nullable
    Answer settled;

    boolean givenUp;
    /** The submitter's own computer has said so. */
    boolean certain;
    /** Newcomers may be tried out with it. */
    boolean known;
    /** Left to the submitter's own computer. */
    boolean disputed;
    /** That one has no answer either. */
    boolean ownFailed;

    Unit(int number) {
        this.number = number;
    }

    boolean isOver() {
        return settled != null || givenUp;
    }

    Stage stage() {
        if (isOver()) {
            return givenUp ? Stage.GIVEN_UP : Stage.DONE;
        }
        if (votes.isEmpty()) {
            return leases.isEmpty() ? Stage.WAITING : Stage.LENT;
        }
        return disputed || agreeOn(votes.getFirst().answer) < votes.size() ? Stage.DISPUTED : Stage.ANSWERED;
    }

    int agreeOn(@Nullable Answer answer) {
        int count = 0;
        for (Vote vote : votes) {
            count += vote.answer.equals(answer) ? 1 : 0;
        }
        return count;
    }

    /** How many agree on the strongest of the other answers. */
    int against(Answer answer) {
        int most = 0;
        for (Vote vote : votes) {
            most = vote.answer.equals(answer) ? most : Math.max(most, agreeOn(vote.answer));
        }
        return most;
    }

    /** How many more may have it than do now. */
    int open() {
        if (isOver() || disputed) {
            return 0;
        }
        boolean differ = !votes.isEmpty() && agreeOn(votes.getFirst().answer) < votes.size();
        int wanted = differ ? 1 : Math.max(1, needed - votes.size());
        return wanted - leases.size();
    }

    /** Whether this worker, or one who may be the same person, has a part in it. */
    boolean involves(Hand hand) {
        for (Vote vote : votes) {
            if (vote.hand == hand || vote.hand.place == hand.place) {
                return true;
            }
        }
        for (LentUnit lease : leases) {
            if (lease.hand == hand || lease.hand.place == hand.place) {
                return true;
            }
        }
        return false;
    }
}
