/** The internal hook through which the inspector observes a peer without changing its behaviour (ADR 55). */
@NullMarked
package dev.starling.internal.host.observe;

import org.jspecify.annotations.NullMarked;
