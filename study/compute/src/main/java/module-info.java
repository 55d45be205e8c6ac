/** Runs WebAssembly jobs on volunteers. */
module dev.starling.programs {
    requires static transitive org.jspecify;
    requires transitive dev.starling.transfer;
    requires com.dylibso.chicory.compiler;
    requires com.dylibso.chicory.runtime;
    requires com.dylibso.chicory.wasm;
    requires jdk.management;

    exports dev.starling.compute;
    exports dev.starling.programs.jobs;
}
