/**
 * Membership through seed (bootstrap) nodes. A few well-known peers hold a lease-based list of all members, and every
 * member polls them periodically.
 *
 * <pre>
 *   peer ── REGISTER, every period ──►  seed:  renews the lease; an entry that is not renewed expires
 *        ◄── MEMBERS: all, or viewMax drawn at random ──
 *   view = the last response
 * </pre>
 *
 * <p>If {@code viewMax} is as large as the group, this yields the full view that theoretical models assume. It is the
 * simplest membership protocol, and its drawbacks motivate the others: a seed's load grows with the group, to N
 * responses of {@code viewMax} entries per period, and no peer discovers another once the seeds are down.
 */
@NullMarked
package dev.starling.overlay.membership.seeds;

import org.jspecify.annotations.NullMarked;
