package dev.starling.internal.spaces.acts;

import dev.starling.core.Bytes;
import java.util.List;
import java.util.Set;

/**
 * An act that {@link ActLog} has found to be authorized, with what follows from the acts that it names.
 *
 * @param index the position in this replica's log, which is after that of each act that this one names
 * @param uses the grants that authorize the act
 * @param grants the kinds of grant that it creates
 * @param person the person to whom those grants belong; empty if there are none, or for an invitation of new persons
 */
public record Entry(Act act, int index, List<Grant> uses, Set<Grant.Kind> grants, Bytes person) {
    public Bytes id() {
        return act.id();
    }

    public Body body() {
        return act.body();
    }

    /** Returns the public key of the device that this act has seated. */
    public Bytes device() {
        return body() instanceof Body.Join join ? join.device() : ((Body.AddKeeper) body()).device();
    }
}
