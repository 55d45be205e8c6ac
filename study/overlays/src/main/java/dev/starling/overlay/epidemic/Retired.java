package dev.starling.overlay.epidemic;

/** The event that this peer has stopped forwarding an item. The peer still recognizes the item. */
public record Retired(Item item) implements EpidemicEvent {}
