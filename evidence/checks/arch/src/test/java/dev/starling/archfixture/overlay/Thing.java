package dev.starling.archfixture.overlay;

/** Something of an overlay. */
public interface Thing {}
