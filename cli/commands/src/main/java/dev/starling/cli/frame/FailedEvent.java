package dev.starling.cli.frame;

/** The last event of a command that fails. */
public record FailedEvent(String error) implements JsonEvent {}
