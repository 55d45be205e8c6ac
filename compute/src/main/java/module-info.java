/** Other people's programs, run so that they can do no harm and give the same result everywhere. */
module dev.starling.compute {
    requires static transitive org.jspecify;
    requires com.dylibso.chicory.compiler;
    requires com.dylibso.chicory.runtime;
    requires com.dylibso.chicory.wasm;

    exports dev.starling.compute;
}
