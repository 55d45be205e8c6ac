/** Prepares text for display in terminals and pages. This package is not public API. */
@NullMarked
package dev.starling.display;

import org.jspecify.annotations.NullMarked;
