/** Runs a WebAssembly program inside the worker process. */
@NullMarked
package dev.starling.internal.programs.wasm;

import org.jspecify.annotations.NullMarked;
