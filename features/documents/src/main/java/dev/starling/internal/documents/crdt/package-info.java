/** Seals the updates of a room for browsers. */
@NullMarked
package dev.starling.internal.documents.crdt;

import org.jspecify.annotations.NullMarked;
