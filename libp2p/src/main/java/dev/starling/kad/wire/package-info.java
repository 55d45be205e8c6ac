/** What Kademlia's members say to each other, and the places by which they tell who is close. */
@NullMarked
package dev.starling.kad.wire;

import org.jspecify.annotations.NullMarked;
