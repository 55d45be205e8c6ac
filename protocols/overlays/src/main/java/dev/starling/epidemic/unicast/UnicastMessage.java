package dev.starling.epidemic.unicast;

import dev.starling.epidemic.Item;

/** An item sent directly by its publisher. */
public record UnicastMessage(Item item) {}
