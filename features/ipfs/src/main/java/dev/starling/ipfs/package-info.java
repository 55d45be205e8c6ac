/**
 * IPFS content without a daemon: adds files and folders, serves them with Bitswap, and fetches them by CID, in the real and the simulated
 * world.
 *
 * <p>Start with {@link dev.starling.ipfs.Ipfs}. The class {@code dev.starling.net.files.IpfsFiles} connects it to the file system.
 *
 * <pre>{@code
 * Ipfs ipfs = Ipfs.on(peer);
 * Cid site = ipfs.add(IpfsFiles.source(Path.of("site")));
 * for (IpfsEntry entry : ipfs.list(IpfsPath.of(site))) {
 *     System.out.println(entry.name() + " " + entry.bytes());
 * }
 * ipfs.get(IpfsPath.parse("/ipfs/" + site + "/images"), IpfsFiles.destination(Path.of("images")));
 * }</pre>
 */
@NullMarked
package dev.starling.ipfs;

import org.jspecify.annotations.NullMarked;
