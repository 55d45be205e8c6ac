/** Commands that give files to people, and get them. */
@NullMarked
package dev.starling.cli.send;

import org.jspecify.annotations.NullMarked;
