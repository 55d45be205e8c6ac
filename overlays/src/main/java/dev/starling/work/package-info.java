/**
 * One computes what many ask for, no more: units of a job, lent out to whoever has time, checked against each other.
 *
 * <pre>
 * worker ──► submitter   Here (so many units it would hold, and which it holds)   each 20 s, and when that changes
 * worker ◄── submitter   Lease (unit) … Drop (nobody needs it any more)
 * worker ──► submitter   Result (unit, answer) | Return (unit, why)               said again until it is answered
 * worker ◄── submitter   Thanks (unit, credit so far)
 * </pre>
 *
 * <p>Each submitter is the referee of its own job and believes only what it has seen. Newcomers' results count when another agrees;
 * whoever was confirmed ten times computes alone, but for one unit in ten that is given to a second one without telling. Where two
 * differ the submitter computes the unit itself, and whoever was wrong loses all that rests on his word alone.
 */
@NullMarked
package dev.starling.work;

import org.jspecify.annotations.NullMarked;
