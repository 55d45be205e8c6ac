/** {@code starling gnutella} and {@code starling napster}: sharing, searching and fetching as it began. */
@NullMarked
package dev.starling.cli.sharing;

import org.jspecify.annotations.NullMarked;
