/** Where others are, as people write it on a command line. */
@NullMarked
package dev.starling.cli.address;

import org.jspecify.annotations.NullMarked;
