/** Collects and merges the responses for {@code starling status}. */
@NullMarked
package dev.starling.cli.status;

import org.jspecify.annotations.NullMarked;
