package dev.starling.internal.nat.behavior;

import java.time.Duration;
import java.util.Optional;

/**
 * The measured idle timeout of a NAT mapping that has carried datagrams in both directions.
 *
 * @param atLeast the longest idle time that the mapping survived
 * @param lessThan the idle time after which it had expired, or empty if no longer time was tested
 */
public record Lifetime(Duration atLeast, Optional<Duration> lessThan) {}
