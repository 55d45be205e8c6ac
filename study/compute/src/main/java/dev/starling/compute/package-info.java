/**
 * Runs untrusted WebAssembly programs with WASI. The same input yields the same output on every machine, and a program
 * has no access to the host.
 *
 * <pre>
 * program ──► ModuleValidator: rejects it, or adds fuel metering ──► Worker ──► a child JVM, which can be killed
 *                                                                      ▲ input                  │
 *                                                                      └── output or failure ◄──┘
 * </pre>
 */
@NullMarked
package dev.starling.compute;

import org.jspecify.annotations.NullMarked;
