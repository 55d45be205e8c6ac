package dev.starling.overlay.epidemic.dandelion;

import dev.starling.overlay.epidemic.Item;
import dev.starling.overlay.epidemic.flood.FloodMessage;

/** A message between Dandelion peers. */
public sealed interface DandelionMessage {
    /** An item in the stem phase. */
    record Stem(Item item) implements DandelionMessage {}

    /** An item in the fluff phase, in which it is flooded. */
    record Fluff(FloodMessage copy) implements DandelionMessage {}
}
