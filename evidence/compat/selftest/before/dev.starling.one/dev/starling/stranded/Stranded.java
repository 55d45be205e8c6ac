package dev.starling.stranded;

public interface Stranded {}
