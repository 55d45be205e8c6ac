/** The provider records of the Delegated Routing V1 HTTP API (specs.ipfs.tech/routing/http-routing-v1). Peer and IPNS routing are left out. */
@NullMarked
package dev.starling.internal.ipfs.delegated;

import org.jspecify.annotations.NullMarked;
