/** The parser of the host names that users write. */
@NullMarked
package dev.starling.internal.core.hostname;

import org.jspecify.annotations.NullMarked;
