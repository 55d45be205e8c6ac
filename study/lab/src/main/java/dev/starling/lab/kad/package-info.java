/**
 * Simulated Kademlia networks: complete nodes for churn and eclipse experiments, and lightweight nodes for measuring
 * lookup lengths among a million peers.
 */
@NullMarked
package dev.starling.lab.kad;

import org.jspecify.annotations.NullMarked;
