/** Converts between JSON text and plain Java values, with Jackson's streaming parser and generator. */
@NullMarked
package dev.starling.internal.core.json;

import org.jspecify.annotations.NullMarked;
