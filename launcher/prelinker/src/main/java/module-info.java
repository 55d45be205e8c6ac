/** Rewrites the jars of the command line for a faster start. */
module dev.starling.prelink {
    requires static org.jspecify;
}
