package dev.starling.internal.http;

import dev.starling.core.IpAddress;
import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Selects a proxy by the environment variables, as curl reads them. As in Go, {@code *.DOMAIN} also names a domain. */
public final class ProxySettings {
    /** Always connects directly. */
    public static final ProxySettings NONE = new ProxySettings(Map.of());

    /** {@code HTTP_PROXY} is left out because a CGI request header can set it. */
    private static final List<String> FOR_HTTP = List.of("http_proxy", "all_proxy", "ALL_PROXY");

    private static final List<String> FOR_HTTPS = List.of("https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY");

    private final Map<String, String> environment;

    /** Reads the given variables, usually {@link System#getenv()}. */
    public ProxySettings(Map<String, String> environment) {
        this.environment = environment;
    }

    /**
     * Returns the proxy for a URL, or empty for a direct connection.
     *
     * @throws IOException if the variable that applies is invalid; connecting directly would go against the user's setting
     */
    public Optional<HttpUrl> proxyFor(HttpUrl url) throws IOException {
        Optional<String> variable = firstSet(url.secure() ? FOR_HTTPS : FOR_HTTP);
        if (variable.isEmpty() || isExempt(url.host())) {
            return Optional.empty();
        }
        String value = value(variable.get());
        // Desktops such as GNOME write a SOCKS proxy without its version.
        String text = value.contains("://") ? value.replaceFirst("(?i)^socks://", "socks5h://") : "http://" + value;
        HttpUrl proxy;
        try {
            proxy = HttpUrl.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IOException(variable.get() + " is not a proxy's URL such as http://HOST:PORT", e);
        }
        if (!List.of("http", "socks5", "socks5h").contains(proxy.scheme())) {
            throw new IOException(variable.get() + " names a proxy of type " + proxy.scheme()
                    + "; the supported types are http, socks5 and socks5h");
        }
        // curl's default port is 1080 for HTTP proxies too.
        boolean hasPort = text.matches(".*:[0-9]+(/[^@]*)?");
        return Optional.of(hasPort ? proxy : new HttpUrl(proxy.scheme(), proxy.credentials(), proxy.host(), 1080, "/"));
    }

    private String value(String variable) {
        return environment.getOrDefault(variable, "").strip();
    }

    private Optional<String> firstSet(List<String> variables) {
        return variables.stream().filter(name -> !value(name).isEmpty()).findFirst();
    }

    private boolean isExempt(String host) {
        String list = firstSet(List.of("no_proxy", "NO_PROXY")).map(this::value).orElse("");
        return list.equals("*")
                || List.of(list.toLowerCase(Locale.ROOT).split("[,\\s]+", -1)).stream()
                        .anyMatch(entry -> !entry.isEmpty() && matches(entry, host));
    }

    private static boolean matches(String entry, String host) {
        if (host.matches("[0-9.]+|.*:.*")) {
            return isInNetwork(entry.replaceAll("[\\[\\]]", ""), host);
        }
        String domain = entry.replaceAll("^\\*?\\.|\\.$", "");
        String name = host.replaceAll("\\.$", "");
        return name.equals(domain) || name.endsWith("." + domain);
    }

    private static boolean isInNetwork(String cidr, String host) {
        String[] parts = cidr.split("/", 2);
        try {
            byte[] network = IpAddress.parse(parts[0]).toArray();
            byte[] address = IpAddress.parse(host).toArray();
            int hostBits = parts.length == 1 ? 0 : Byte.SIZE * network.length - Integer.parseUnsignedInt(parts[1]);
            BigInteger difference = new BigInteger(1, network).xor(new BigInteger(1, address));
            return network.length == address.length && difference.bitLength() <= hostBits;
        } catch (IllegalArgumentException notANetwork) {
            return false;
        }
    }
}
