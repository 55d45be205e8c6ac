package dev.starling.lab.membership;

import dev.starling.overlay.epidemic.flood.FloodMessage;
import dev.starling.overlay.membership.hyparview.HyParViewMessage;

/** A message on a link that is shared by the overlay and the flood. */
sealed interface MembershipFrame {
    /** A message of the membership protocol. */
    record Overlay(HyParViewMessage message) implements MembershipFrame {}

    /** A message of the flood. */
    record Data(FloodMessage message) implements MembershipFrame {}
}
