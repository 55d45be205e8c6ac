/**
 * What NATs do to datagrams, in the words of RFC 4787: how they map ({@link dev.starling.nat.Mapping}), whom they let in ({@link
 * dev.starling.nat.Filtering}), how they choose ports ({@link dev.starling.nat.Allocation}), and the {@link dev.starling.nat.Kind} that
 * all of it amounts to. How to get through them is the business of {@code dev.starling.nat.traversal}.
 */
@NullMarked
package dev.starling.nat;

import org.jspecify.annotations.NullMarked;
