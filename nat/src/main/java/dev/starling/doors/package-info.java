/**
 * Doors in a home router: it is asked to let in what strangers send to a port of its own, and to hand it to a port of this machine.
 * Three languages for the same wish: PCP (RFC 6887), NAT-PMP (RFC 6886), and UPnP's Internet Gateway Device with its search
 * (SSDP), its description in XML and its calls in SOAP.
 *
 * <pre>
 *   Open(tcp 4001) ──► which of them does the router speak?        questions that change nothing, all three at once
 *                        │ the first of PCP, NAT-PMP, UPnP that does
 *                        ▼
 *                      map ── refused, silent ──► the next one ── none left ──► Failed, again after minutes
 *                        │ granted
 *                        ▼
 *                      Opened(outer address) ◄── at half of the lease, or when the router has forgotten (its epoch)
 *                        │ Leave
 *                        ▼
 *                      deleted ──► Left
 * </pre>
 *
 * {@link dev.starling.doors.DoorMachine} speaks in datagrams, and in calls ({@link dev.starling.doors.DoorEvent.Call}) that whoever
 * runs it makes over TCP. It talks to the one router that it was given and believes nobody else. {@link dev.starling.doors.PortService} is a
 * router's side of PCP and NAT-PMP, for simulated homes. Left out: IPv6 (pinholes), PCP's
 * PEER, filters and third parties, announcements by multicast (docs/protocol/doors.md).
 */
@NullMarked
package dev.starling.doors;

import org.jspecify.annotations.NullMarked;
