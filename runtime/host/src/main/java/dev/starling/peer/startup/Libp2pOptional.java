package dev.starling.peer.startup;

/** Marks a host protocol whose presence in the options does not cause libp2p to start. */
public interface Libp2pOptional {}
