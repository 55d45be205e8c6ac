package dev.starling.archfixture.internal.srp;

/** Something of a protocol. */
public interface Thing {}
