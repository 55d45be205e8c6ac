/** Time units, ports, a bounded map and descriptive statistics that all modules share. This package is not public API. */
@NullMarked
package dev.starling.util;

import org.jspecify.annotations.NullMarked;
