/**
 * NAT behaviour in the terms of RFC 4787: {@link dev.starling.nat.Mapping}, {@link dev.starling.nat.Filtering} and port
 * assignment ({@link dev.starling.nat.Allocation}). {@link dev.starling.nat.Kind} summarizes them as a NAT type. The
 * traversal strategies are in {@code dev.starling.nat.traversal}.
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.nat;

import org.jspecify.annotations.NullMarked;
