module dev.starling.two {
    exports dev.starling.moved;
}
