/**
 * Which values a network keeps: each namespace has a validator. Names that change what they mean (IPFS specs, ipns/ipns-record.md) are one:
 * whoever has the key of a name signs what it stands for. Records are signed over their {@code data} (version 2); signatures of version 1
 * are neither made nor believed.
 */
@NullMarked
package dev.starling.kad.value;

import org.jspecify.annotations.NullMarked;
