package dev.starling.lab.experiment;

import dev.starling.overlay.membership.cyclon.CyclonConfig;
import dev.starling.overlay.membership.hyparview.HyParViewConfig;
import dev.starling.overlay.membership.seeds.SeedsConfig;
import dev.starling.overlay.membership.swim.SwimConfig;

/** A membership protocol with its configuration. The experiment's timing applies, in which a period is one round. */
public sealed interface MembershipProtocol {
    /** HyParView. */
    record HyParView(HyParViewConfig config) implements MembershipProtocol {}

    /** Cyclon. */
    record Cyclon(CyclonConfig config) implements MembershipProtocol {}

    /** SWIM, with or without Lifeguard. All peers are members from the start, and their periods are synchronized. */
    record Swim(SwimConfig config) implements MembershipProtocol {}

    /** A member list held by the contacts, which act as bootstrap nodes. */
    record Seeds(SeedsConfig config) implements MembershipProtocol {}
}
