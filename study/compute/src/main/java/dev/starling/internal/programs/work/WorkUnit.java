package dev.starling.internal.programs.work;

import dev.starling.internal.programs.work.JobMachine.Stage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The submitter's state of a work unit that is or was leased. */
final class WorkUnit {
    /** The result that one worker has reported. */
    static final class Vote {
        final WorkerState worker;
        final Answer answer;
        /** Whether this result has been counted for or against the worker. */
        boolean judged;

        boolean credited;

        Vote(WorkerState worker, Answer answer) {
            this.worker = worker;
            this.answer = answer;
        }
    }

    final int number;
    final List<Vote> votes = new ArrayList<>(2);
    final List<UnitLease> leases = new ArrayList<>(2);
    /** The workers whose lease timed out. Their results still count if they arrive later. */
    final List<WorkerState> late = new ArrayList<>(0);

    /** The number of agreeing results required, which is chosen at the first lease. */
    int needed;
    /** The number of leases that ended without a result. */
    int tries;

    @Nullable
    Answer settled;

    boolean givenUp;
    /** Whether the local worker computed the result. */
    boolean certain;
    /** Whether the unit has already been considered as a test unit for new workers. */
    boolean known;
    /** Whether the unit is reserved for the local worker. */
    boolean disputed;
    /** Whether the local worker has also failed to compute the unit. */
    boolean localFailed;

    WorkUnit(int number) {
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

    /** Returns the number of votes for the most common other result. */
    int against(Answer answer) {
        int most = 0;
        for (Vote vote : votes) {
            most = vote.answer.equals(answer) ? most : Math.max(most, agreeOn(vote.answer));
        }
        return most;
    }

    /** Returns the number of further leases that the unit needs, which is negative if it has surplus leases. */
    int leasesNeeded() {
        if (isOver() || disputed) {
            return 0;
        }
        boolean differ = !votes.isEmpty() && agreeOn(votes.getFirst().answer) < votes.size();
        int wanted = differ ? 1 : Math.max(1, needed - votes.size());
        return wanted - leases.size();
    }

    /**
     * Returns whether the worker, or another one at the same location, holds a lease on the unit or has voted on it.
     */
    boolean involves(WorkerState worker) {
        for (Vote vote : votes) {
            if (vote.worker == worker || vote.worker.location == worker.location) {
                return true;
            }
        }
        for (UnitLease lease : leases) {
            if (lease.worker == worker || lease.worker.location == worker.location) {
                return true;
            }
        }
        return false;
    }
}
