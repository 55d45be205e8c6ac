package dev.starling.nat;

import java.time.Duration;
import java.util.Optional;

/**
 * How long a mapping lives on while nothing passes it; it has carried datagrams both ways before.
 *
 * @param atLeast it was alive after so long
 * @param lessThan it was gone after so long; empty where nothing longer was tried
 */
public record Lifetime(Duration atLeast, Optional<Duration> lessThan) {}
