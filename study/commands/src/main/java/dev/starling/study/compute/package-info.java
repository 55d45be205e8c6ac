/**
 * {@code starling compute} and {@code starling volunteer}: run a WebAssembly program on many inputs across several
 * computers.
 */
@NullMarked
package dev.starling.study.compute;

import org.jspecify.annotations.NullMarked;
