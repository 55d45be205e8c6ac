package dev.starling.internal.libp2p.discovery.wire;

import java.util.ArrayList;
import java.util.List;

/**
 * A domain name with labels of 1 to 63 bytes and at most 255 bytes on the wire (RFC 1035 §2.3.4). Labels are stored in
 * lower case, because names are case-insensitive (§2.3.3). Each char holds one uninterpreted byte.
 */
public record DnsName(List<String> labels) implements Comparable<DnsName> {
    public static final int LABEL_BYTES_MAX = 63;
    public static final int WIRE_BYTES_MAX = 255;

    public DnsName {
        int wire = 1;
        List<String> lower = new ArrayList<>(labels.size());
        for (String label : labels) {
            if (label.isEmpty() || label.length() > LABEL_BYTES_MAX) {
                throw new IllegalArgumentException("a DNS label must have 1 to 63 bytes, not " + label.length());
            }
            wire += 1 + label.length();
            lower.add(lower(label));
        }
        if (wire > WIRE_BYTES_MAX) {
            throw new IllegalArgumentException("a domain name must have at most 255 bytes, not " + wire);
        }
        labels = List.copyOf(lower);
    }

    /** Converts a label to lower case. Case-insensitivity applies only to ASCII letters (RFC 4343 §2). */
    private static String lower(String label) {
        for (int i = 0; i < label.length(); i++) {
            char c = label.charAt(i);
            if (c > 0xff) {
                throw new IllegalArgumentException(
                        "a DNS label must consist of single bytes, but contains the character code " + (int) c);
            }
            if (c >= 'A' && c <= 'Z') {
                char[] out = label.toCharArray();
                for (int k = i; k < out.length; k++) {
                    out[k] = out[k] >= 'A' && out[k] <= 'Z' ? (char) (out[k] + 32) : out[k];
                }
                return lower(new String(out));
            }
        }
        return label;
    }

    /** Parses dotted text. A trailing dot is permitted; a dot within a label cannot be expressed. */
    public static DnsName of(String dotted) {
        String text = dotted.endsWith(".") ? dotted.substring(0, dotted.length() - 1) : dotted;
        return new DnsName(text.isEmpty() ? List.of() : List.of(text.split("\\.", -1)));
    }

    /** Returns the name {@code label.parent}. */
    public static DnsName under(String label, DnsName parent) {
        List<String> all = new ArrayList<>();
        all.add(label);
        all.addAll(parent.labels);
        return new DnsName(all);
    }

    /** Returns whether this name is exactly one label below {@code parent}. */
    public boolean isChildOf(DnsName parent) {
        return labels.size() == parent.labels.size() + 1
                && labels.subList(1, labels.size()).equals(parent.labels);
    }

    @Override
    public int compareTo(DnsName other) {
        return toString().compareTo(other.toString());
    }

    @Override
    public String toString() {
        return String.join(".", labels);
    }
}
