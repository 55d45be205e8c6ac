/** The internal hooks through which the inspector and the testbed observe a peer without changing its behaviour (ADR 55). */
@NullMarked
package dev.starling.peer.observe;

import org.jspecify.annotations.NullMarked;
