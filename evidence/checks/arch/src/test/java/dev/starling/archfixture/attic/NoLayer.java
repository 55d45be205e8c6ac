package dev.starling.archfixture.attic;

final class NoLayer {
    private NoLayer() {}
}
