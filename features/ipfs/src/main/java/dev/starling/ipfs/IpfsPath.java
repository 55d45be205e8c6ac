package dev.starling.ipfs;

import dev.starling.encoding.Cid;
import dev.starling.encoding.PeerId;
import dev.starling.kad.value.IpnsName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of a file or directory: a CID or an IPNS name, and the names of the entries that lead from there. Instances are immutable and
 * thread-safe.
 */
public final class IpfsPath {
    private static final Pattern FORM = Pattern.compile("(?s)(?:/(ip[fn]s)/)?([^/]+)(/.*)?");

    private final @Nullable Cid cid;
    private final @Nullable PeerId name;
    private final List<String> segments;

    private IpfsPath(@Nullable Cid cid, @Nullable PeerId name, List<String> segments) {
        this.cid = cid;
        this.name = name;
        this.segments = List.copyOf(segments);
    }

    /** Returns the path of the content with this CID. */
    public static IpfsPath of(Cid cid) {
        return new IpfsPath(cid, null, List.of());
    }

    /** Returns the path of the content to which an IPNS name points. */
    public static IpfsPath of(PeerId name) {
        return new IpfsPath(null, name, List.of());
    }

    /**
     * Parses {@code CID/a/b}, {@code /ipfs/CID/a/b} or {@code /ipns/NAME/a/b}. The names are taken literally, without percent-decoding.
     *
     * @throws IllegalArgumentException if the text has another form, or if the IPNS name is a domain name
     */
    public static IpfsPath parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new IllegalArgumentException("a path must begin with a CID, /ipfs/ or /ipns/");
        }
        String root = form.group(2);
        IpfsPath path;
        if (!"ipns".equals(form.group(1))) {
            Cid parsed = Cid.parse(root);
            path = parsed.codec() == Cid.LIBP2P_KEY ? of(PeerId.of(parsed.hash())) : of(parsed);
        } else if (root.contains(".")) {
            throw new IllegalArgumentException(
                    "DNSLink names are not supported; use the path in the TXT record of _dnslink." + root);
        } else {
            path = of(IpnsName.parse(root));
        }
        return form.group(3) == null ? path : path.resolve(form.group(3));
    }

    /**
     * Returns the path of an entry below this one. Empty elements and {@code .} are ignored, and {@code ..} removes the element before it.
     *
     * @param relative names that are separated by slashes
     * @throws IllegalArgumentException if the result would be above the root
     */
    public IpfsPath resolve(String relative) {
        List<String> all = new ArrayList<>(segments);
        for (String segment : relative.split("/", -1)) {
            if (segment.equals("..")) {
                if (all.isEmpty()) {
                    throw new IllegalArgumentException("\"..\" leads above the root of the path");
                }
                all.removeLast();
            } else if (!segment.isEmpty() && !segment.equals(".")) {
                all.add(segment);
            }
        }
        return new IpfsPath(cid, name, all);
    }

    /** Returns the CID with which the path begins, or empty if it begins with an IPNS name. */
    public Optional<Cid> cid() {
        return Optional.ofNullable(cid);
    }

    /** Returns the IPNS name with which the path begins, or empty if it begins with a CID. */
    public Optional<PeerId> ipnsName() {
        return Optional.ofNullable(name);
    }

    /** Returns the names that follow the CID or the IPNS name. */
    public List<String> segments() {
        return segments;
    }

    /** Returns the last element: the last name, or else the CID or the IPNS name. */
    public String lastElement() {
        return segments.isEmpty() ? rootText() : segments.getLast();
    }

    private String rootText() {
        return name == null ? String.valueOf(cid) : IpnsName.text(name).replaceFirst("^/ipns/", "");
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof IpfsPath that
                && Objects.equals(cid, that.cid)
                && Objects.equals(name, that.name)
                && segments.equals(that.segments);
    }

    @Override
    public int hashCode() {
        return Objects.hash(cid, name, segments);
    }

    /** Returns the form {@code /ipfs/CID/a/b} or {@code /ipns/NAME/a/b}. */
    @Override
    public String toString() {
        return (name == null ? "/ipfs/" : "/ipns/")
                + rootText()
                + (segments.isEmpty() ? "" : "/")
                + String.join("/", segments);
    }
}
