module dev.starling.three {
    exports dev.starling.stranded;
}
