/** A step of the program's build. */
module dev.starling.prelink {
    requires static org.jspecify;
}
