package dev.starling.overlay.epidemic.rumor;

import dev.starling.overlay.epidemic.Item;

/** A message between sites that run rumor mongering. */
public sealed interface RumorMessage {
    /**
     * A rumor.
     *
     * @param hops the number of links that the rumor has crossed on arrival
     */
    record Rumor(Item item, int hops) implements RumorMessage {}

    /** Feedback to the sender of a rumor, stating whether the rumor was new to the recipient. */
    record Verdict(long id, boolean needed) implements RumorMessage {}

    /** A request for all hot rumors. */
    record Ask() implements RumorMessage {}
}
