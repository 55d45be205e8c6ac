/**
 * Provides bounded data structures for protocols that handle untrusted input: token buckets, per-key rate limiters and
 * maps with expiring entries. They read no clock, so the caller passes in the current time. They are not thread-safe.
 */
@NullMarked
package dev.starling.internal.core.collections;

import org.jspecify.annotations.NullMarked;
