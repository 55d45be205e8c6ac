/**
 * NAT behaviour in the terms of RFC 4787: {@link dev.starling.internal.nat.behavior.Mapping}, {@link dev.starling.internal.nat.behavior.Filtering} and port
 * assignment ({@link dev.starling.internal.nat.behavior.Allocation}). {@link dev.starling.internal.nat.behavior.Kind} summarizes them as a NAT type. The
 * traversal strategies are in {@code dev.starling.internal.nat.traversal}.
 */
@NullMarked
package dev.starling.internal.nat.behavior;

import org.jspecify.annotations.NullMarked;
