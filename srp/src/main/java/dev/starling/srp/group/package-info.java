/**
 * A group as packets show it (docs/protocol/srp.md §12 and §13): its two ids, the marks by which a peer tells its groups, what its
 * members encrypt for each other, and who has signed a message.
 */
@NullMarked
package dev.starling.srp.group;

import org.jspecify.annotations.NullMarked;
