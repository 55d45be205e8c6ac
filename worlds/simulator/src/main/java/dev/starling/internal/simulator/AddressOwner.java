package dev.starling.internal.simulator;

/** An occupant of a network address: a host, or the NAT of a nested network. */
sealed interface AddressOwner permits SimHost, NetworkSite {}
