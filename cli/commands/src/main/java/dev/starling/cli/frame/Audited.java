package dev.starling.cli.frame;

/**
 * Marks a converter whose refusal of a configured value does not make the file invalid. Like a number that is out of range, the value stops
 * only the command that uses it, and {@code starling config} marks it among the other settings.
 */
public interface Audited {}
