package dev.starling.moved;

public interface Moved {}
