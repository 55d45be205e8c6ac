/** The standard streams of the process. */
@NullMarked
package dev.starling.cli.stdio;

import org.jspecify.annotations.NullMarked;
