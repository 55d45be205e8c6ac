package dev.starling.archfixture.core;

import dev.starling.archfixture.internal.srp.Thing;

final class SeesProtocol {
    private SeesProtocol() {}

    static void parameter(Thing thing) {}

    static boolean isThing(Object object) {
        return object instanceof Thing;
    }
}
