/** The parser of the host names that users write. This package is not public API. */
@NullMarked
package dev.starling.hostname;

import org.jspecify.annotations.NullMarked;
