package dev.starling.internal.programs.work;

import dev.starling.internal.core.collections.Expiring;

/** The lease of a unit to a worker. It expires unless the worker continues to report it. */
final class UnitLease extends Expiring {
    final WorkUnit unit;
    final WorkerState worker;
    final long sinceNs;

    UnitLease(WorkUnit unit, WorkerState worker, long sinceNs, long expiresNs, long order) {
        super(expiresNs, order);
        this.unit = unit;
        this.worker = worker;
        this.sinceNs = sinceNs;
    }
}
