package dev.starling.work;

import dev.starling.tables.Expiring;

/** The lease of a unit to a worker. It expires unless the worker continues to report it. */
final class LentUnit extends Expiring {
    final Unit unit;
    final Hand hand;
    final long sinceNs;

    LentUnit(Unit unit, Hand hand, long sinceNs, long expiresNs, long order) {
        super(expiresNs, order);
        this.unit = unit;
        this.hand = hand;
        this.sinceNs = sinceNs;
    }
}
