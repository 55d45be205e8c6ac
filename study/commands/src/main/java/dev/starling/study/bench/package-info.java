/** {@code starling bench}, and the table that prints measurements. */
@NullMarked
package dev.starling.study.bench;

import org.jspecify.annotations.NullMarked;
