package dev.starling.internal.host.problems;

/**
 * A limit of a peer, as {@link LimitLog} reports it.
 *
 * @param name the stable name, in lower case with hyphens; the peer's status counts it as {@code limits.NAME}
 * @param effect what the peer did, as a clause in the past tense: "refused a relay reservation"
 * @param value the limit with its unit: "128 reservations"
 * @param remedy what the user can do, with the setting that raises the limit if there is one: "raise the limit (RelayLimits.reservationsMax)"
 */
public record Limit(String name, String effect, String value, String remedy) {}
