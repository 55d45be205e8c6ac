/** {@code starling bench}, and the table in which figures stand beside their aims. */
@NullMarked
package dev.starling.cli.bench;

import org.jspecify.annotations.NullMarked;
