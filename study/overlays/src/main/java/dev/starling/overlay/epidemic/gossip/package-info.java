/**
 * Round-based gossip: in each round a peer picks random partners and pushes its items to them, pulls the items that it
 * lacks, or does both.
 *
 * <pre>
 * tick: a round begins ── new items become hot; after {@code roundsHot} rounds they are retired
 *        ├─ push: each hot item to f partners
 *        └─ pull: the known ids to f partners ──► they respond with the hot items that are missing
 * </pre>
 *
 * <p>Rounds are synchronous as in the literature: an item that arrives during a round is forwarded from the peer's next
 * round on. Partners are drawn independently, so a partner may be drawn twice. With the informed fraction i, f partners
 * and q = 1 − loss, one round gives
 *
 * <pre>
 * push       i' = 1 − (1 − i)·e^(−f·q·i)
 * pull       i' = 1 − (1 − i)·(1 − q²·i)^f       both the request and the response must arrive
 * push–pull  both factors
 * </pre>
 *
 * <p>Pushing forever reaches all peers in about ln N/ln(1 + fq) + ln N/(fq) rounds (Pittel 1987). Pushing for one round
 * only (infect and die) reaches the fraction π = 1 − e^(−fqπ) of a large network, provided that the epidemic does not
 * die out early.
 *
 * <p>A pull request lists every known id instead of a summary. This suits items that are few or short-lived; thousands
 * of items would need set reconciliation.
 */
@NullMarked
package dev.starling.overlay.epidemic.gossip;

import org.jspecify.annotations.NullMarked;
