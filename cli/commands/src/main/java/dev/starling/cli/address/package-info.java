/** Parsers for the addresses that users give on the command line. */
@NullMarked
package dev.starling.cli.address;

import org.jspecify.annotations.NullMarked;
