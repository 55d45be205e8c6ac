/**
 * Rumor mongering (Demers et al. 1987, CSL-89-1). A site spreads a rumor until it loses interest, so the traffic stops
 * by itself and a few sites never receive the rumor.
 *
 * <pre>
 *                receives                     loses interest
 * susceptible ───────────► infective (hot) ─────────────────► removed
 *
 * push   in each cycle, an infective site sends its hot rumors to one random site
 * pull   in each cycle, every site asks one random site, which responds with its hot rumors
 *
 *            feedback: only unnecessary contacts count          blind: every contact counts
 * coin       lose interest with probability 1/k                 the same
 * counter    lose interest after k such contacts                the same
 * </pre>
 *
 * <p>With feedback, a contact that needed the rumor resets the counter. Pull counts cycles instead of contacts, as in
 * the paper: a cycle in which the rumor was sent and no recipient needed it increments the counter.
 *
 * <p>The metrics are the residue s (the fraction of sites that never receive the rumor), the traffic m (rumors sent per
 * site), and the delays t_ave and t_last in cycles. Every push variant obeys s = e^(−m); push with feedback and a coin
 * obeys s = e^(−(k+1)(1−s)).
 *
 * <p>Cycles are synchronous: a rumor that arrives during a cycle is hot from the next cycle on. With a counter, a
 * recipient needs the rumor if it lacked it at the start of the cycle, which reproduces the paper's table 1. With a coin,
 * it needs only the first copy, as the differential equation assumes. Connection limits, hunting, minimization and death
 * certificates are not implemented.
 */
@NullMarked
package dev.starling.overlay.epidemic.rumor;

import org.jspecify.annotations.NullMarked;
