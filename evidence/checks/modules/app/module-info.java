/** An application that depends on the library as a module. */
module demo {
    requires dev.starling;
}
