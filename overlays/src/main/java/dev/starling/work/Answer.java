package dev.starling.work;

import dev.starling.core.Bytes;

/**
 * What a unit comes to, as somebody says. Equal programs and inputs have equal answers everywhere.
 *
 * @param digest of the result, however the program ended
 * @param fuel the steps that it took
 */
public record Answer(Bytes digest, long fuel) {}
