/**
 * HyParView (Leitão, Pereira, Rodrigues 2007). A small active view of symmetric links carries all traffic, and a larger
 * passive view supplies replacements for failed links.
 *
 * <pre>
 *                              NEIGHBOR accepted, JOIN, end of a FORWARDJOIN's walk
 *   passive view ────────────────────────────────────────────────────────────► active view
 *   (passiveMax)  ◄────────────────────────────────────────────────────────────  (activeMax)
 *        ▲              DISCONNECT: either side dropped the link
 *        │                                                     link down, silence ──► removed
 *        │ SHUFFLE: exchanged with the last peer of a random walk
 *        ▼
 *   unreachable when contacted ──► removed
 *
 *   an active slot is free:  NEIGHBOR to one passive peer after another, until one accepts
 *                            high priority (the active view is empty): always accepted; low: only into a free slot
 * </pre>
 *
 * <p>A peer that receives DISCONNECT looks for a replacement <em>immediately</em>. The paper's pseudocode omits this
 * step. Without it ({@code replaceDisconnected} off), some peers end up in cliques that have no link to the rest; their
 * views are still symmetric, so the problem is not visible locally.
 *
 * <p>Extensions to the paper:
 *
 * <ul>
 *   <li>A peer occasionally asks a contact to start a FORWARDJOIN for it, as if it were joining again. This trades one
 *       link for a link to a random peer in the contact's component. Otherwise the two sides of a partition would never
 *       merge, because each side repairs itself and forgets the other. A peer also does this in every period while it
 *       has a free slot that no passive peer has accepted.
 *   <li>The paper's links are TCP connections, which report failures; {@code LinkDown} models this. For links that do
 *       not report failures, peers send a KEEPALIVE in every period and consider a neighbour failed after
 *       {@code silentPeriodsMax} silent periods. A KEEPALIVE from a non-neighbour is answered with DISCONNECT, which
 *       repairs asymmetric links.
 *   <li>DISCONNECT states whether its sender is leaving permanently and is therefore no longer a candidate.
 * </ul>
 */
@NullMarked
package dev.starling.overlay.membership.hyparview;

import org.jspecify.annotations.NullMarked;
