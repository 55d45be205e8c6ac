/** The commands that speak libp2p: {@code host}, {@code ping}, {@code identify}, {@code call} and {@code perf}. */
@NullMarked
package dev.starling.cli.host;

import org.jspecify.annotations.NullMarked;
