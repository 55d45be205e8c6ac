/**
 * Runs other people's programs, WebAssembly with WASI, so that the same input gives the same bytes on every machine, and nothing else of the machine is in their reach.
 *
 * <pre>
 * program ──► Gate: refused, or written again with fuel ──► Worker ──► a JVM of its own, which can be killed
 *                                                             ▲ input                    │
 *                                                             └── output, fuel, or why ◄─┘
 * </pre>
 */
@NullMarked
package dev.starling.compute;

import org.jspecify.annotations.NullMarked;
