/** The libp2p commands {@code host}, {@code ping}, {@code identify}, {@code call} and {@code perf}. */
@NullMarked
package dev.starling.cli.host;

import org.jspecify.annotations.NullMarked;
