package dev.starling.overlay.epidemic.unicast;

import dev.starling.overlay.epidemic.Item;

/** An item sent directly by its publisher. */
public record UnicastMessage(Item item) {}
