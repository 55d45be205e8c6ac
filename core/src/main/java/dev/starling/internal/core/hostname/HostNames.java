package dev.starling.internal.core.hostname;

import dev.starling.core.IpAddress;
import dev.starling.internal.core.util.Excerpt;
import java.net.IDN;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Validates host names, and converts them to ASCII. The JDK implements IDNA2003, which maps some characters to others that IDNA2008 keeps
 * apart, such as the sharp s to "ss". Such a name would lead to another owner's domain, so it is accepted only in its {@code xn--} form.
 */
public final class HostNames {
    private static final int NAME_CHARS_MAX = 253;
    private static final Pattern DOT = Pattern.compile("[.\\u3002\\uff0e\\uff61]");

    /** A label (RFC 1123 §2.1), also with underscores, which container names have. */
    private static final Pattern LABEL = Pattern.compile("\\w([\\w-]{0,61}\\w)?");

    /** A resolver would read 127.1 or 0x7f000001 as an IPv4 address. */
    private static final Pattern NUMBER = Pattern.compile("(?i)[0-9-]+|0x[0-9a-f]*");

    private HostNames() {}

    /** Returns an IP address, which may have a zone, as it is, and a name like {@link #parseName}. */
    public static String parse(String host) {
        return isAddress(host) ? host : parseName(host);
    }

    /** Returns whether a host is an IP address, which needs no lookup. */
    public static boolean isAddress(String host) {
        try {
            IpAddress.parse(host.contains(":") ? host.split("%", 2)[0] : host);
            return true;
        } catch (IllegalArgumentException name) {
            return false;
        }
    }

    /**
     * Returns a name in ASCII. The case of ASCII labels and a trailing dot are kept.
     *
     * @throws IllegalArgumentException if the name is invalid or ambiguous
     */
    public static String parseName(String name) {
        List<String> labels = new ArrayList<>(List.of(DOT.split(name, -1)));
        boolean absolute = labels.size() > 1 && labels.getLast().isEmpty();
        if (absolute) {
            labels.removeLast();
        }
        labels.replaceAll(label -> label.chars().allMatch(c -> c < 0x80) ? label : encode(label, name));
        String ascii = String.join(".", labels);
        if (ascii.length() > NAME_CHARS_MAX
                || !labels.stream().allMatch(LABEL.asMatchPredicate())
                || NUMBER.matcher(labels.getLast()).matches()) {
            throw new IllegalArgumentException(
                    Excerpt.quote(name) + " is not a domain name such as docs.example.org, or an IP address");
        }
        return absolute ? ascii + "." : ascii;
    }

    /** The encoding is trusted only if it has changed nothing but case and normalization, by the current Unicode tables. */
    private static String encode(String label, String name) {
        String lower = Normalizer.normalize(label, Normalizer.Form.NFKC)
                .codePoints()
                .mapToObj(c -> Character.toString(c).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining());
        try {
            String ascii = IDN.toASCII(label, IDN.ALLOW_UNASSIGNED);
            if (IDN.toUnicode(ascii, IDN.ALLOW_UNASSIGNED).equals(Normalizer.normalize(lower, Normalizer.Form.NFKC))
                    && label.codePoints().allMatch(HostNames::isVisible)) {
                return ascii;
            }
        } catch (IllegalArgumentException prohibited) {
            // IDNA2008 allows some of these labels, so the advice is the same.
        }
        throw new IllegalArgumentException(
                "the name " + Excerpt.quote(name) + " has characters without an unambiguous encoding;"
                        + " write its ASCII form, in which such a label begins with xn--");
    }

    /** Browsers drop format characters and the supplementary variation selectors, some of which the JDK would encode. */
    private static boolean isVisible(int c) {
        return Character.isDefined(c) && Character.getType(c) != Character.FORMAT && c < 0xe0000;
    }
}
