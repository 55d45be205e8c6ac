/** Holds what all users of Netty in the process share: the buffer pool, and the clean-up of its thread-local state. */
@NullMarked
package dev.starling.internal.http.netty;

import org.jspecify.annotations.NullMarked;
