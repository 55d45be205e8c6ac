/** The parts of HTTP that Starling's servers and clients share. This package is not public API. */
@NullMarked
package dev.starling.net.http;

import org.jspecify.annotations.NullMarked;
