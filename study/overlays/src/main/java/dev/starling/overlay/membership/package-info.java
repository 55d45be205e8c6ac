/**
 * Types shared by the membership protocols.
 *
 * <p>Each protocol has its own subpackage. All of them accept the command
 * {@link dev.starling.overlay.membership.MembershipCommand.Join} with a contact peer and report changes of their view as
 * {@link dev.starling.overlay.membership.MembershipEvent}, so that one experiment can compare them.
 *
 * <pre>
 *   protocol    mechanism                            view                 failure detection
 *   seeds       leases at well-known peers           full or partial      only by the seeds
 *   cyclon      periodic shuffles of a random view   partial, directed    dead peers age out
 *   hyparview   an active and a passive view         partial, symmetric   a broken link is replaced at once
 *   swim        a list of all members                full                 round-robin probes, results spread by gossip
 * </pre>
 */
@NullMarked
package dev.starling.overlay.membership;

import org.jspecify.annotations.NullMarked;
