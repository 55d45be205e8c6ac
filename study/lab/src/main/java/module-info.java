/** Large simulated networks, experiments on them, and the claims that the experiments test. */
@SuppressWarnings("module") // the testbed comes after this module
module dev.starling.lab {
    requires static transitive org.jspecify;
    requires transitive dev.starling.overlays;
    requires transitive dev.starling.simulator;
    requires transitive dev.starling.snapshot;
    requires java.desktop;
    requires org.knowm.xchart;

    exports dev.starling.testbed.lab;
    exports dev.starling.lab.bank to
            dev.starling.testbed;
    exports dev.starling.lab.topics to
            dev.starling.apps;

    uses dev.starling.testbed.lab.ClaimSource;

    // META-INF/services lists the same providers in the same order for the class path.
    provides dev.starling.testbed.lab.ClaimSource with
            dev.starling.testbed.lab.claims.FloodClaims,
            dev.starling.testbed.lab.claims.GossipClaims,
            dev.starling.testbed.lab.claims.DemersClaims,
            dev.starling.testbed.lab.claims.RepairClaims,
            dev.starling.testbed.lab.claims.TreeClaims,
            dev.starling.testbed.lab.claims.MembershipClaims,
            dev.starling.testbed.lab.claims.SearchClaims,
            dev.starling.testbed.lab.claims.BehaviourClaims,
            dev.starling.testbed.lab.claims.KademliaClaims,
            dev.starling.testbed.lab.claims.VolunteerClaims;
}
