package dev.starling.internal.programs.work;

import dev.starling.core.Bytes;

/**
 * The result that a worker reports for a unit. The same program and input yield the same answer on every machine.
 *
 * @param digest the digest of the result, regardless of how the program ended
 * @param fuel the number of steps that the computation took
 */
public record Answer(Bytes digest, long fuel) {}
