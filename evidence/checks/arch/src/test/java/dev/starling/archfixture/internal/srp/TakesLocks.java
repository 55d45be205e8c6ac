package dev.starling.archfixture.internal.srp;

final class TakesLocks {
    private TakesLocks() {}

    static synchronized void onTheClass() {}

    synchronized void onTheObject() {}
}
