/**
 * Volunteer computing: a submitter leases the work units of a job to idle workers and validates their results against
 * each other.
 *
 * <pre>
 * worker ──► submitter   Here (its capacity and the units it holds)     every 20 s, and when the capacity changes
 * worker ◄── submitter   Lease (unit) … Drop (the unit is no longer needed)
 * worker ──► submitter   Result (unit, answer) | Return (unit, reason)  a result is resent until it is acknowledged
 * worker ◄── submitter   Thanks (unit, credit so far)
 * </pre>
 *
 * <p>Each submitter validates its own job and relies only on its own observations. A new worker's result counts once
 * another worker agrees with it. After ten confirmed results a worker is trusted and computes alone, except that one
 * unit in ten is secretly replicated as a spot check. If two results differ, the submitter computes the unit itself.
 * All units that depend only on the worker that was wrong are then recomputed.
 */
@NullMarked
package dev.starling.internal.programs.work;

import org.jspecify.annotations.NullMarked;
