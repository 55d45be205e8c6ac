package dev.starling.overlay.live.spread;

import dev.starling.overlay.epidemic.gossip.GossipMessage;
import dev.starling.overlay.membership.hyparview.HyParViewMessage;
import dev.starling.overlay.tree.plumtree.PlumtreeMessage;

/** A message between two peers, of either the membership or the broadcast protocol. */
sealed interface SpreadFrame {
    record Overlay(HyParViewMessage message) implements SpreadFrame {}

    record Gossip(GossipMessage message) implements SpreadFrame {}

    record Tree(PlumtreeMessage message) implements SpreadFrame {}
}
