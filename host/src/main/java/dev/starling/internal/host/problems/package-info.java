/**
 * Logs the lasting problems of a peer that no call can report, such as an unreachable bootstrap peer. Each problem has one warning, and one
 * line when it ends (ADR 40). It also counts and logs what the peer's limits refuse or evict.
 */
@NullMarked
package dev.starling.internal.host.problems;

import org.jspecify.annotations.NullMarked;
