package dev.starling.lab.membership;

import dev.starling.overlay.epidemic.Item;
import dev.starling.overlay.membership.MembershipCommand;

/** A command to a peer in a membership experiment. */
sealed interface ExperimentCommand {
    /** A command to the membership protocol. */
    record Member(MembershipCommand command) implements ExperimentCommand {}

    /** A command to flood an item over the overlay. */
    record Spread(Item item) implements ExperimentCommand {}
}
