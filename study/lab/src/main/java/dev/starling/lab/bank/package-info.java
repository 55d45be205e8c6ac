/**
 * A test application for distributed snapshots: {@link dev.starling.lab.bank.TokenBank}s that conserve tokens and
 * attach vector clocks to their transfers, and the invariants that every snapshot of them must satisfy.
 */
@NullMarked
package dev.starling.lab.bank;

import org.jspecify.annotations.NullMarked;
