package dev.starling.encoding;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.encoding.Varint;
import dev.starling.internal.core.util.Excerpt;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A self-describing network address (multiformats multiaddr), such as {@code /ip4/192.0.2.7/udp/9001}. It has one or
 * more components, starting with the outermost transport.
 *
 * <p>Two addresses are equal if their binary forms are equal, and both the text and the binary form parse back to an
 * equal address. Host names are never resolved. Instances are immutable and thread-safe.
 */
public final class Multiaddr implements Comparable<Multiaddr> {
    /** The maximum length of the binary form, in bytes. */
    public static final int BYTES_MAX = 1024;
    /** The maximum length of the text form, in characters. Any address within the other limits is shorter. */
    public static final int TEXT_CHARS_MAX = 4096;
    /** The maximum number of components. */
    public static final int COMPONENTS_MAX = 32;

    private final List<Component> components;
    private final Bytes bytes;

    /**
     * One component of an address, such as {@code /tcp/4001}. Instances are immutable and thread-safe.
     *
     * @param protocol the component's protocol
     * @param value the binary value, which is empty if the protocol takes no value
     */
    public record Component(MultiaddrProtocol protocol, Bytes value) {
        /**
         * Creates a component.
         *
         * @throws IllegalArgumentException if the value is not valid for the protocol
         */
        public Component {
            try {
                protocol.value.check(value);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "bad value of " + protocol.label() + ": " + value + ": " + e.getMessage(), e);
            }
        }

        /**
         * Parses a component from the text of its value. Pass an empty string if the protocol takes no value.
         *
         * @throws IllegalArgumentException if the value is not valid for the protocol
         */
        public static Component parse(MultiaddrProtocol protocol, String value) {
            try {
                return new Component(protocol, protocol.value.parse(value));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "bad value of " + protocol.label() + ": " + Excerpt.quote(value) + ": " + e.getMessage(), e);
            }
        }

        /** Returns the value as text, or an empty string if the protocol takes no value. */
        public String text() {
            return protocol.value.format(value);
        }

        private int length() {
            int prefix = protocol.value.size == MultiaddrValueCodec.VARIABLE ? Varint.length(value.length()) : 0;
            return Varint.length(protocol.code()) + prefix + value.length();
        }

        /** Returns the component as it appears in an address, starting with a slash. */
        @Override
        public String toString() {
            if (!protocol.hasValue()) {
                return "/" + protocol.label();
            }
            String separator = protocol.value == MultiaddrValueCodec.PATH ? "" : "/";
            return "/" + protocol.label() + separator + text();
        }
    }

    private Multiaddr(List<Component> components) {
        int length = 0;
        for (Component component : components) {
            length += component.length();
        }
        require(
                !components.isEmpty(),
                "a multiaddr has at least one component, such as /ip4/192.0.2.7, but this one is empty");
        if (components.size() > COMPONENTS_MAX) {
            throw new IllegalArgumentException(
                    "a multiaddr has at most " + COMPONENTS_MAX + " components, not " + components.size());
        }
        if (length > BYTES_MAX) {
            throw new IllegalArgumentException("a multiaddr has at most " + BYTES_MAX + " bytes, not " + length);
        }
        for (Component component : components.subList(0, components.size() - 1)) {
            if (component.protocol.value == MultiaddrValueCodec.PATH) {
                throw new IllegalArgumentException("nothing can follow " + component.protocol
                        + ", because its path extends to the end of the address");
            }
        }
        this.components = List.copyOf(components);
        this.bytes = encode(components, length);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    /**
     * Returns the address with the given components, starting with the outermost transport.
     *
     * @throws IllegalArgumentException if the list is empty, exceeds a limit, or continues after a {@code /unix} path
     */
    public static Multiaddr of(List<Component> components) {
        return new Multiaddr(components);
    }

    /** Returns the address {@code /p2p/ID}, which names a peer without a location. */
    public static Multiaddr of(PeerId id) {
        return new Multiaddr(List.of(new Component(MultiaddrProtocol.P2P, id.bytes())));
    }

    /**
     * Decodes the binary form of an address.
     *
     * @throws IllegalArgumentException if it is malformed, exceeds a limit, or uses an unknown protocol
     */
    public static Multiaddr of(Bytes binary) {
        if (binary.length() > BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a multiaddr has at most " + BYTES_MAX + " bytes, not " + binary.length());
        }
        byte[] in = binary.backingArray();
        List<Component> components = new ArrayList<>();
        int at = 0;
        while (at < in.length) {
            require(components.size() < COMPONENTS_MAX, "a multiaddr has at most " + COMPONENTS_MAX + " components");
            long code = Varint.decode(in, at, in.length);
            at += Varint.length(code);
            MultiaddrProtocol protocol = MultiaddrProtocol.ofCode(code);
            if (protocol == null) {
                throw new IllegalArgumentException("unknown multiaddr protocol code " + code + " in " + binary);
            }
            long size = protocol.value.size;
            if (size == MultiaddrValueCodec.VARIABLE) {
                size = Varint.decode(in, at, in.length);
                at += Varint.length(size);
            }
            if (size > in.length - at) {
                throw new IllegalArgumentException("the value of " + protocol.label() + " has " + size
                        + " bytes but only " + (in.length - at) + " follow");
            }
            components.add(new Component(protocol, binary.slice(at, at + (int) size)));
            at += (int) size;
        }
        return new Multiaddr(components);
    }

    /**
     * Returns the address of an IP endpoint.
     *
     * @param transport the name of a protocol whose value is a port, such as {@code udp} or {@code tcp}
     * @throws IllegalArgumentException if {@code transport} is not such a protocol
     */
    public static Multiaddr of(Endpoint endpoint, String transport) {
        MultiaddrProtocol protocol = MultiaddrProtocol.ofName(transport);
        if (protocol == null || protocol.value != MultiaddrValueCodec.PORT) {
            throw new IllegalArgumentException(
                    "not a transport with ports: " + Excerpt.quote(transport) + "; expected udp or tcp");
        }
        IpAddress ip = endpoint.ip();
        Bytes port = Bytes.of((byte) (endpoint.port() >>> 8), (byte) endpoint.port());
        return new Multiaddr(List.of(
                new Component(ip.v4() ? MultiaddrProtocol.IP4 : MultiaddrProtocol.IP6, Bytes.wrap(ip.toArray())),
                new Component(protocol, port)));
    }

    /**
     * Parses text such as {@code /dns4/example.com/tcp/443/tls/ws}. One trailing slash is allowed.
     *
     * @throws IllegalArgumentException if the text is not a valid address; the message names the invalid component and
     *     value
     */
    public static Multiaddr parse(String text) {
        try {
            if (text.length() > TEXT_CHARS_MAX) {
                throw new IllegalArgumentException(
                        "it has " + text.length() + " characters, more than " + TEXT_CHARS_MAX);
            }
            require(text.startsWith("/"), "it does not begin with a slash, as /ip4/192.0.2.7/tcp/4001 does");
            return new Multiaddr(components(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("not a multiaddr: " + Excerpt.quote(text) + ": " + e.getMessage(), e);
        }
    }

    private static List<Component> components(String text) {
        List<Component> components = new ArrayList<>();
        int slash = 0;
        while (slash < text.length() - 1 || components.isEmpty()) {
            require(components.size() < COMPONENTS_MAX, "it has more than " + COMPONENTS_MAX + " components");
            int end = end(text, slash);
            String name = text.substring(slash + 1, end);
            MultiaddrProtocol protocol = MultiaddrProtocol.ofName(name);
            if (protocol == null) {
                throw new IllegalArgumentException("unknown protocol " + Excerpt.quote(name)
                        + "; common ones are ip4, ip6, dns4, tcp, udp, quic-v1, ws and p2p");
            }
            slash = end;
            String value = "";
            if (protocol.hasValue()) {
                require(slash < text.length(), protocol.label() + " needs a value");
                boolean path = protocol.value == MultiaddrValueCodec.PATH;
                end = path ? text.length() : end(text, slash);
                value = text.substring(path ? slash : slash + 1, end);
                slash = end;
            }
            components.add(Component.parse(protocol, value));
        }
        return components;
    }

    /** Returns the end index of the segment that starts with the slash at index {@code slash}. */
    private static int end(String text, int slash) {
        int next = text.indexOf('/', slash + 1);
        return next < 0 ? text.length() : next;
    }

    private static Bytes encode(List<Component> components, int length) {
        byte[] out = new byte[length];
        int at = 0;
        for (Component component : components) {
            int size = component.value.length();
            at = Varint.encode(component.protocol.code(), out, at);
            if (component.protocol.value.size == MultiaddrValueCodec.VARIABLE) {
                at = Varint.encode(size, out, at);
            }
            System.arraycopy(component.value.backingArray(), 0, out, at, size);
            at += size;
        }
        return Bytes.wrap(out);
    }

    /** Returns the components, starting with the outermost transport. The list is unmodifiable and never empty. */
    public List<Component> components() {
        return components;
    }

    /** Returns the binary form. */
    public Bytes bytes() {
        return bytes;
    }

    /** Returns whether this address has a component with the given protocol. */
    public boolean has(MultiaddrProtocol protocol) {
        return first(protocol).isPresent();
    }

    /** Returns the first component with the given protocol, or empty if the address has no such component. */
    public Optional<Component> first(MultiaddrProtocol protocol) {
        for (Component component : components) {
            if (component.protocol == protocol) {
                return Optional.of(component);
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the IP endpoint of an address that starts with {@code /ip4|ip6/…/udp|tcp/PORT}, ignoring later
     * components. The result is empty for any other address. That includes host names, which must be resolved first,
     * and scoped IPv6 addresses, because an endpoint cannot hold a zone.
     */
    public Optional<Endpoint> endpoint() {
        if (components.size() < 2) {
            return Optional.empty();
        }
        Component host = components.get(0);
        Component transport = components.get(1);
        boolean ip = host.protocol == MultiaddrProtocol.IP4 || host.protocol == MultiaddrProtocol.IP6;
        boolean port = transport.protocol == MultiaddrProtocol.UDP || transport.protocol == MultiaddrProtocol.TCP;
        if (!ip || !port) {
            return Optional.empty();
        }
        int number = (transport.value.at(0) & 0xff) << 8 | (transport.value.at(1) & 0xff);
        return Optional.of(new Endpoint(IpAddress.of(host.value.backingArray()), number));
    }

    /** Returns the id of the destination peer if the last component is {@code /p2p}, and empty otherwise. */
    public Optional<PeerId> peerId() {
        Component last = components.getLast();
        return last.protocol == MultiaddrProtocol.P2P ? Optional.of(PeerId.of(last.value)) : Optional.empty();
    }

    /**
     * Returns this address followed by {@code inner}.
     *
     * @throws IllegalArgumentException if the result exceeds a limit
     */
    public Multiaddr encapsulate(Multiaddr inner) {
        List<Component> all = new ArrayList<>(components);
        all.addAll(inner.components);
        return new Multiaddr(all);
    }

    /**
     * Returns this address followed by {@code /p2p/ID}, or this address if it already ends with that id.
     *
     * @throws IllegalArgumentException if the address ends with a different peer id, or the result exceeds a limit
     */
    public Multiaddr withPeerId(PeerId id) {
        Optional<PeerId> present = peerId();
        if (present.isPresent()) {
            if (!present.get().equals(id)) {
                throw new IllegalArgumentException(
                        this + " already ends with a peer id other than " + id + "; remove its /p2p/… part first");
            }
            return this;
        }
        return encapsulate(of(id));
    }

    /**
     * Returns this address without its trailing {@code /p2p} component, if it has one. The result is empty if that is
     * the only component.
     */
    public Optional<Multiaddr> withoutPeerId() {
        if (peerId().isEmpty()) {
            return Optional.of(this);
        }
        return components.size() == 1
                ? Optional.empty()
                : Optional.of(new Multiaddr(components.subList(0, components.size() - 1)));
    }

    @Override
    public int compareTo(Multiaddr other) {
        return bytes.compareTo(other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Multiaddr that && bytes.equals(that.bytes);
    }

    @Override
    public int hashCode() {
        return bytes.hashCode();
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(64);
        for (Component component : components) {
            text.append(component);
        }
        return text.toString();
    }
}
