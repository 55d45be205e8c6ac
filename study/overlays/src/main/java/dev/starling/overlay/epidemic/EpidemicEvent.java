package dev.starling.overlay.epidemic;

/**
 * A change in the state of an item at one peer. A peer is susceptible at first, then emits {@link Delivered}, and may
 * later emit {@link Retired}.
 */
public sealed interface EpidemicEvent permits Delivered, Retired {
    /** Returns the item that the event is about. */
    Item item();
}
