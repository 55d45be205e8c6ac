/**
 * SWIM (Das, Gupta, Motivala 2002), in which every member knows all others and the group detects failures
 * cooperatively. It includes Lifeguard (Dadgar, Phillips, Currey 2017), whose three parts can be enabled separately.
 *
 * <pre>
 *   period: PING the next member of a shuffled list
 *             ACK within the timeout ───────────────────────────────────────► alive
 *             none: PING_REQ to k others, who PING it ── an ACK comes back ──► alive
 *             none by the end of the period ────────────────────────────────► suspect (without suspicion: dead)
 *
 *            suspect j ≥ i                  timeout
 *   alive i ───────────────► suspect j ───────────────► dead j
 *      ▲                        │                          │
 *      └──── alive i &gt; j ────┴──────────────────────────┘       only the member itself raises its incarnation
 * </pre>
 *
 * <p>Membership updates are piggybacked on PING, PING_REQ and ACK. A message carries a limited number of them, least
 * sent first, and each update is sent λ·⌈ln(N + 1)⌉ times. A member's load is two messages per period plus 4k for each
 * indirect probe, independent of N.
 *
 * <p>If all periods start together, a failed member is first suspected after e/(e − 1) = 1.58 periods on average. It is
 * suspected after at most 2N − 1 periods, because each member probes a shuffled list round-robin.
 *
 * <p>Lifeguard prevents a slow member from declaring healthy members dead:
 *
 * <ul>
 *   <li><em>Local health</em>, from 0 (healthy) to {@code healthMax}, multiplies a member's own period and timeout. It
 *       worsens for each helper of a failed probe that does not even send a NACK, for a failed probe without helpers,
 *       and for each suspicion of the member itself. As in hashicorp/memberlist, NACKs from all helpers show that the
 *       member itself is reachable.
 *   <li>The <em>dynamic suspicion timeout</em> starts long and shrinks with each independent confirmation.
 *   <li>The <em>buddy system</em> puts the suspicion first in every PING to the suspected member.
 * </ul>
 *
 * <p>Design decisions where the papers are silent or do not apply:
 *
 * <ul>
 *   <li>Death is not final: alive i overrides dead j &lt; i, as in deployed systems, because a peer cannot change its
 *       number. Likewise, dead i does not override alive j &gt; i, because rules that depend on arrival order never
 *       converge.
 *   <li>A member occasionally pings a dead member and includes the update that declares it dead, so that the sides of a
 *       partition merge again.
 *   <li>A member that was paused for longer than a timeout does not suspect others for the responses that it missed.
 *   <li>A joining member uses the current time as its incarnation, which overrides all updates about its earlier runs.
 *   <li>Initial members that are alive in incarnation 0 take no memory; only deviations from that state are stored.
 * </ul>
 */
@NullMarked
package dev.starling.overlay.membership.swim;

import org.jspecify.annotations.NullMarked;
