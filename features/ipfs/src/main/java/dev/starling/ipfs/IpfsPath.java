package dev.starling.ipfs;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.hostname.HostNames;
import dev.starling.internal.libp2p.kad.value.IpnsName;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The name of some content: a CID, an IPNS name or a domain name with a DNSLink record, and the names that lead from there through
 * directories, maps and lists. These names are bytes, which are usually UTF-8. Instances are immutable and thread-safe.
 */
public final class IpfsPath {
    /** Many NFTs have links that begin with {@code ipfs://ipfs/}, so the namespace may be repeated. */
    private static final Pattern FORM = Pattern.compile("(?s)(?:(?:/ipfs)?/(ip[fn]s)/)?([^/]+)(/.*)?");

    private static final Pattern DOMAIN = Pattern.compile("[a-z0-9_-]{1,63}(\\.[a-z0-9_-]{1,63})+");
    /** The limit of DNS, less the prefix {@code _dnslink.}. */
    private static final int DOMAIN_CHARS_MAX = 244;

    private static final int LABEL_CHARS_MAX = 63;
    private static final Bytes DOT = Bytes.utf8(".");
    private static final Bytes PARENT = Bytes.utf8("..");

    private final @Nullable Cid cid;
    private final @Nullable PeerId name;
    private final @Nullable String domain;
    private final List<Bytes> segments;

    private IpfsPath(@Nullable Cid cid, @Nullable PeerId name, @Nullable String domain, List<Bytes> segments) {
        this.cid = cid;
        this.name = name;
        this.domain = domain;
        this.segments = List.copyOf(segments);
    }

    /** Returns the path of the content with this CID. */
    public static IpfsPath of(Cid cid) {
        return new IpfsPath(cid, null, null, List.of());
    }

    /** Returns the path of the content to which an IPNS name points. */
    public static IpfsPath of(PeerId name) {
        return new IpfsPath(null, name, null, List.of());
    }

    /**
     * Returns the path of the content to which the DNSLink record of a domain points. The name is converted to lower-case ASCII.
     *
     * @throws IllegalArgumentException if the text is not a domain name with at least two labels
     */
    public static IpfsPath ofDomain(String domain) {
        String ascii = HostNames.parseName(domain).toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        if (ascii.length() > DOMAIN_CHARS_MAX || !DOMAIN.matcher(ascii).matches()) {
            throw new IllegalArgumentException("\"" + domain + "\" is not a domain name such as docs.example.org");
        }
        return new IpfsPath(null, null, ascii, List.of());
    }

    /**
     * Parses {@code CID/a/b}, {@code /ipfs/CID/a/b} or {@code /ipns/NAME/a/b}, where the name is a key, a domain name or its {@linkplain
     * #dnsLabel label}. The other names are taken literally, without percent-decoding.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static IpfsPath parse(String text) {
        return parse(text, Bytes::utf8);
    }

    /**
     * Parses the path of a URL like {@link #parse}, and decodes its percent escapes to bytes. A percent sign that begins no escape is taken
     * literally, as in browsers.
     */
    public static IpfsPath parseUrlPath(String text) {
        return parse(text, IpfsPath::percentDecode);
    }

    private static IpfsPath parse(String text, Function<String, Bytes> decoder) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new IllegalArgumentException("a path must begin with a CID, /ipfs/ or /ipns/");
        }
        String root = decoder.apply(form.group(2)).text();
        IpfsPath path;
        if (!"ipns".equals(form.group(1))) {
            Cid parsed = Cid.parse(root);
            path = parsed.codec() == Cid.LIBP2P_KEY ? of(PeerId.of(parsed.hash())) : of(parsed);
        } else {
            path = root.contains(".") ? ofDomain(root) : parseKeyOrLabel(root);
        }
        return form.group(3) == null ? path : path.resolveBytes(decoder.apply(form.group(3)));
    }

    private static IpfsPath parseKeyOrLabel(String text) {
        try {
            return of(IpnsName.parse(text));
        } catch (IllegalArgumentException e) {
            if (!text.contains("-")) {
                throw e;
            }
            return ofDomain(text.replace('-', '.').replace("..", "-"));
        }
    }

    /**
     * Returns the path of an entry below this one. Empty elements and {@code .} are ignored, and {@code ..} removes the element before it.
     *
     * @param relative names that are separated by slashes
     * @throws IllegalArgumentException if the result would be above the root
     */
    public IpfsPath resolve(String relative) {
        return resolveBytes(Bytes.utf8(relative));
    }

    private IpfsPath resolveBytes(Bytes relative) {
        List<Bytes> all = new ArrayList<>(segments);
        for (int from = 0, to = 0; to <= relative.length(); to++) {
            if (to < relative.length() && relative.at(to) != '/') {
                continue;
            }
            Bytes segment = relative.slice(from, to);
            from = to + 1;
            if (segment.equals(PARENT)) {
                if (all.isEmpty()) {
                    throw new IllegalArgumentException("\"..\" leads above the root of the path");
                }
                all.removeLast();
            } else if (!segment.isEmpty() && !segment.equals(DOT)) {
                all.add(segment);
            }
        }
        return new IpfsPath(cid, name, domain, all);
    }

    /** Returns the path of the entry with exactly this name, in which neither a slash nor a dot has a meaning. */
    public IpfsPath child(Bytes entry) {
        return append(List.of(entry));
    }

    IpfsPath append(List<Bytes> more) {
        List<Bytes> all = new ArrayList<>(segments);
        all.addAll(more);
        return new IpfsPath(cid, name, domain, all);
    }

    /** Returns the beginning of this path, without its segments. */
    public IpfsPath root() {
        return new IpfsPath(cid, name, domain, List.of());
    }

    /** Returns the CID with which the path begins, or empty if it begins with a name. */
    public Optional<Cid> cid() {
        return Optional.ofNullable(cid);
    }

    /** Returns the IPNS name with which the path begins, or empty if it begins with a CID or a domain name. */
    public Optional<PeerId> ipnsName() {
        return Optional.ofNullable(name);
    }

    /** Returns the domain name with which the path begins, or empty if it begins with a CID or an IPNS name. */
    public Optional<String> domain() {
        return Optional.ofNullable(domain);
    }

    /**
     * Returns the domain name as the single label that subdomain gateways use, such as {@code my--site-example-org} for {@code
     * my-site.example.org}. The result is empty if there is no domain name, or if the label would be too long or name another domain.
     */
    public Optional<String> dnsLabel() {
        return domain().filter(text -> !text.contains(".-"))
                .map(text -> text.replace("-", "--").replace('.', '-'))
                .filter(label -> label.length() <= LABEL_CHARS_MAX);
    }

    /** Returns the names that follow the root as text, in which bytes that are not UTF-8 become U+FFFD. */
    public List<String> segments() {
        return segments.stream().map(Bytes::text).toList();
    }

    /** Returns the exact names that follow the root. */
    public List<Bytes> segmentBytes() {
        return segments;
    }

    /** Returns the last element as text: the last name, or else the root. */
    public String lastElement() {
        return segments.isEmpty() ? rootText() : segments.getLast().text();
    }

    private String rootText() {
        if (name != null) {
            return IpnsName.text(name).replaceFirst("^/ipns/", "");
        }
        return domain == null ? String.valueOf(cid) : domain;
    }

    /** Returns the form of {@link #toString} with percent-encoded names, from which {@link #parseUrlPath} restores their bytes. */
    public String toUrlPath() {
        return text(IpfsPath::percentEncode);
    }

    /** Returns a name as one segment of a URL, with every byte escaped that RFC 3986 does not list as unreserved. */
    public static String percentEncode(Bytes segment) {
        StringBuilder text = new StringBuilder();
        for (byte next : segment.backingArray()) {
            if (next > 0 && (Character.isLetterOrDigit(next) || "-._~".indexOf(next) >= 0)) {
                text.append((char) next);
            } else {
                text.append('%').append(HexFormat.of().withUpperCase().toHexDigits(next));
            }
        }
        return text.toString();
    }

    private static Bytes percentDecode(String text) {
        byte[] in = Bytes.utf8(text).backingArray();
        ByteArrayOutputStream out = new ByteArrayOutputStream(in.length);
        for (int at = 0; at < in.length; ) {
            boolean escape = in[at] == '%'
                    && at + 2 < in.length
                    && HexFormat.isHexDigit(in[at + 1])
                    && HexFormat.isHexDigit(in[at + 2]);
            out.write(escape ? HexFormat.fromHexDigit(in[at + 1]) << 4 | HexFormat.fromHexDigit(in[at + 2]) : in[at]);
            at += escape ? 3 : 1;
        }
        return Bytes.wrap(out.toByteArray());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof IpfsPath that
                && Objects.equals(cid, that.cid)
                && Objects.equals(name, that.name)
                && Objects.equals(domain, that.domain)
                && segments.equals(that.segments);
    }

    @Override
    public int hashCode() {
        return Objects.hash(cid, name, domain, segments);
    }

    /** Returns the form {@code /ipfs/CID/a/b} or {@code /ipns/NAME/a/b}. */
    @Override
    public String toString() {
        return text(Bytes::text);
    }

    private String text(Function<Bytes, String> encoder) {
        return (cid == null ? "/ipns/" : "/ipfs/")
                + rootText()
                + segments.stream().map(segment -> "/" + encoder.apply(segment)).collect(Collectors.joining());
    }
}
