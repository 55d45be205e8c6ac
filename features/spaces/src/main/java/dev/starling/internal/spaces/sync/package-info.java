/** A replica of a space, and its sessions with other replicas (docs/protocol/spaces.md, section 7). */
@NullMarked
package dev.starling.internal.spaces.sync;

import org.jspecify.annotations.NullMarked;
