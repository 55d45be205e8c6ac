package dev.starling.overlay.epidemic;

/** The command to broadcast an item to all peers. */
public record Publish(Item item) {}
