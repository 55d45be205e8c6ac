package dev.starling.archfixture.overlay;

import dev.starling.archfixture.sim.Thing;

final class SeesSim {
    private SeesSim() {}

    static void parameter(Thing thing) {}

    static boolean isThing(Object object) {
        return object instanceof Thing;
    }
}
