/** {@code starling up}, and its installation as a service. */
@NullMarked
package dev.starling.cli.up;

import org.jspecify.annotations.NullMarked;
