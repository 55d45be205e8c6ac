/**
 * Port mapping, by which a home router forwards one of its external ports to a port of this machine. Three protocols
 * are supported: PCP (RFC 6887), NAT-PMP (RFC 6886) and UPnP Internet Gateway Device, which consists of SSDP discovery,
 * an XML description and SOAP actions.
 *
 * <pre>
 *   Open(tcp 4001) ──► which protocols does the router support?     read-only probes, all three in parallel
 *                        │ the first supported one of PCP, NAT-PMP, UPnP
 *                        ▼
 *                      map ── refused or timed out ──► next protocol ── none left ──► Failed, retry after minutes
 *                        │ granted
 *                        ▼
 *                      Opened(external address) ◄── renewed at half the lease, or when the epoch shows a restart
 *                        │ Leave
 *                        ▼
 *                      deleted ──► Left
 * </pre>
 *
 * <p>{@link dev.starling.internal.nat.portmapping.PortMappingMachine} is the client. It sends datagrams itself, and its driver makes HTTP
 * requests over TCP for it ({@link dev.starling.internal.nat.portmapping.PortMappingEvent.Call}). It accepts responses only from the configured
 * router. {@link dev.starling.internal.nat.portmapping.PortService} is the router's side of PCP and NAT-PMP, for simulated NATs.
 *
 * <p>IPv6 pinholes, PCP's PEER opcode, its FILTER and THIRD_PARTY options, and multicast announcements are not
 * implemented (docs/protocol/port-mapping.md).
 */
@NullMarked
package dev.starling.internal.nat.portmapping;

import org.jspecify.annotations.NullMarked;
