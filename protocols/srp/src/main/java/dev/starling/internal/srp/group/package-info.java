/**
 * Groups as they appear in packets (docs/protocol/srp.md §12 and §13): their two ids, the Bloom filter with which a
 * peer announces its groups, the encryption among members, and message signatures.
 */
@NullMarked
package dev.starling.internal.srp.group;

import org.jspecify.annotations.NullMarked;
