/** NAT traversal experiments, which test the connectivity of peers behind every pair of NAT types. */
@NullMarked
package dev.starling.lab.nat;

import org.jspecify.annotations.NullMarked;
