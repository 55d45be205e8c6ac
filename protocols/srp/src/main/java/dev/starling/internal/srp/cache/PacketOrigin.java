package dev.starling.internal.srp.cache;

import dev.starling.core.Endpoint;
import org.jspecify.annotations.Nullable;

/**
 * The source of a received packet.
 *
 * @param from the endpoint that sent it, or null for a local or restored packet
 * @param live whether it is currently spreading by multicast, rather than responding to a request of this peer
 */
public record PacketOrigin(@Nullable Endpoint from, boolean live) {}
