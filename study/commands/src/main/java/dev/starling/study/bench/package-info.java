/** {@code starling bench}, which measures a protocol on this machine. */
@NullMarked
package dev.starling.study.bench;

import org.jspecify.annotations.NullMarked;
