package dev.starling.overlay.epidemic.flood;

import dev.starling.overlay.epidemic.Item;

/**
 * A copy of a flooded item.
 *
 * @param ttl the number of links that the copy may still cross, including the current one, or
 *     {@link FloodConfig#UNLIMITED}
 * @param hops the number of links that the copy has crossed on arrival
 */
public record FloodMessage(Item item, int ttl, int hops) {}
