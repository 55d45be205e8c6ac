/**
 * Validation of DHT values, with one validator per key namespace. One namespace holds IPNS records (IPFS specs,
 * ipns/ipns-record.md), in which the owner of a key signs the path that its name points to. Records are signed over
 * their {@code data} field (version 2); version 1 signatures are neither created nor trusted.
 */
@NullMarked
package dev.starling.internal.libp2p.kad.value;

import org.jspecify.annotations.NullMarked;
