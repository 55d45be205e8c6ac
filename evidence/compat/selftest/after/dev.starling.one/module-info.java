module dev.starling.one {
    requires transitive dev.starling.two;
    requires dev.starling.three;
    exports dev.starling.one;
}
