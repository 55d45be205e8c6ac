/** A deterministic WebAssembly sandbox for untrusted programs. */
module dev.starling.compute {
    requires static transitive org.jspecify;
    requires com.dylibso.chicory.compiler;
    requires com.dylibso.chicory.runtime;
    requires com.dylibso.chicory.wasm;

    exports dev.starling.compute;
}
