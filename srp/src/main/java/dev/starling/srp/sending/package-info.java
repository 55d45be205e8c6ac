/**
 * What may leave a peer, and in which order (docs/protocol/srp.md §11 and §16). It sees addresses and bytes, no packets.
 *
 * <pre>
 *   NamedAddresses ──► AddressBudget ──► SendQueue ──► out
 *   (may it go there)  (so much of it)   (in turn: SendClass, a SendLane for each)
 * </pre>
 *
 * {@link dev.starling.srp.sending.SeenPackets} says what was here before, {@link dev.starling.srp.sending.ReferenceQuota} what a
 * reference peer still takes.
 */
@NullMarked
package dev.starling.srp.sending;

import org.jspecify.annotations.NullMarked;
