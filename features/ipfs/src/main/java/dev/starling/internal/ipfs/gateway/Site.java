package dev.starling.internal.ipfs.gateway;

import dev.starling.encoding.Cid;
import dev.starling.encoding.Multibase;
import dev.starling.ipfs.IpfsPath;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The origin to which a request has come.
 *
 * @param scheme the scheme that the client uses, which is {@code https} only behind a proxy
 * @param gatewayHost the gateway's name or address with its port, without the labels of a root
 * @param hasSubdomains whether each root has a subdomain of that name
 * @param root the root that the subdomain names, as in {@code /ipfs/CID}, or the empty string if the path names the root
 */
record Site(String scheme, String gatewayHost, boolean hasSubdomains, String root) {
    static final int LABEL_CHARS_MAX = 63;

    /** Tests whether this origin belongs to a single root. */
    boolean isIsolated() {
        return !root.isEmpty();
    }

    /** Returns the origin of a path's root, or empty if there are no subdomains or the root does not fit into a DNS label. */
    Optional<String> originOf(IpfsPath path) {
        if (!hasSubdomains) {
            return Optional.empty();
        }
        Optional<String> label = path.cid()
                .flatMap(cid -> label(cid.toV1(), Multibase.BASE32))
                .or(() -> path.ipnsName().flatMap(name -> label(name.toCid(), Multibase.BASE36)))
                .or(path::dnsLabel);
        return label.map(text -> scheme + "://" + text + (path.cid().isPresent() ? ".ipfs." : ".ipns.") + gatewayHost);
    }

    private static Optional<String> label(Cid root, Multibase preferred) {
        return Stream.of(preferred, Multibase.BASE36)
                .map(root::text)
                .filter(label -> label.length() <= LABEL_CHARS_MAX)
                .findFirst();
    }

    /** Returns the URL by which a page of this origin links to other content. */
    String urlOf(IpfsPath path) {
        return (isIsolated() ? "//" + gatewayHost : "") + path.toUrlPath();
    }
}
