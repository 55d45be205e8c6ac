/**
 * Runs the state machines of the overlays on the connections of either world. Each overlay has its own package.
 *
 * <pre>
 *   spread    HyParView, with gossip or Plumtree over its links
 *                 MachineRunner ─ SpreadMachine ─ SpreadCodec ─ frames.StreamLinks ─ libp2p streams of a Peer
 *
 *   gnutella  one Servent per peer:  MachineRunner ─ GnutellaMachine ─ GnutellaCodec ─┐
 *   napster   server and clients:    MachineRunner ─ NapsterClient   ─ NapsterCodec  ─┤
 *   transfer  file transfer of both: DownloadMachine, UploadMachine  ─ HTTP heads  ───┴─ ByteLink ─ InternalWorld.newLinkDriver()
 * </pre>
 *
 * <p>Gnutella and Napster use their original wire formats on plain TCP. HyParView, gossip and Plumtree have no
 * specified wire format and use protobuf frames on libp2p streams.
 */
@NullMarked
package dev.starling.overlay.live;

import org.jspecify.annotations.NullMarked;
