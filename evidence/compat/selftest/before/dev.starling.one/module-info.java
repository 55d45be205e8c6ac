module dev.starling.one {
    exports dev.starling.one;
    exports dev.starling.moved;
    exports dev.starling.stranded;
}
