package dev.starling.work;

import dev.starling.tables.Expiring;

/** A unit that a worker has; over when it is not heard of any more. */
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
