package dev.starling.overlay.epidemic;

/**
 * The event that an item has reached this peer for the first time.
 *
 * @param hops the number of links that the item crossed; 0 at the publisher
 */
public record Delivered(Item item, int hops) implements EpidemicEvent {}
