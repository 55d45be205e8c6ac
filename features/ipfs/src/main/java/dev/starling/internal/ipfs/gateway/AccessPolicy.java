package dev.starling.internal.ipfs.gateway;

import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.http.HttpExchange;
import dev.starling.internal.http.RequestGuard;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Decides which hosts and origins the gateway serves. A web site that could read its responses would learn which content the user has
 * cached.
 */
final class AccessPolicy {
    private static final Pattern SUBDOMAIN = Pattern.compile("(.+)\\.(ip[fn]s)\\.(.+)");
    private static final Pattern NAME = Pattern.compile("([a-z0-9_.-]+)(?::[0-9]{1,5})?");

    private final Set<String> hostNames;
    private final Set<String> origins;
    private final RequestGuard guard;

    AccessPolicy(IpfsGateway.Access access) {
        hostNames = lowerCase(access.hostNames());
        origins = lowerCase(access.origins());
        guard = RequestGuard.forLocalNetwork(hostNames);
    }

    private static Set<String> lowerCase(Set<String> texts) {
        return texts.stream().map(text -> text.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
    }

    /** Returns the origin of a request, or rejects the request. */
    Site admit(HttpExchange exchange) throws HttpException {
        exchange.requireHost();
        String scheme = exchange.head().has("x-forwarded-proto", "https") ? "https" : "http";
        String host = lowerCaseHeader(exchange, "host");
        Site site = site(scheme, host);
        // A script can set this header for its own origin. Only the scripts of a subdomain have an origin, because all
        // others are sandboxed.
        if (!site.isIsolated() && exchange.hasHeader("x-forwarded-host")) {
            host = lowerCaseHeader(exchange, "x-forwarded-host");
            site = site(scheme, host);
        }
        String origin = lowerCaseHeader(exchange, "origin");
        if (exchange.hasHeader("origin")
                && !origin.equals(scheme + "://" + host)
                && !origins.contains(origin)
                && !origins.contains("*")) {
            throw new HttpException(403, "other sites may not use this gateway, unless --origin names them");
        }
        return site;
    }

    private static String lowerCaseHeader(HttpExchange exchange, String name) {
        return exchange.header(name).orElse("").toLowerCase(Locale.ROOT);
    }

    private Site site(String scheme, String host) throws HttpException {
        if (hasSubdomains(host)) {
            return new Site(scheme, host, true, "");
        }
        Matcher subdomain = SUBDOMAIN.matcher(host);
        if (subdomain.matches()
                && hasSubdomains(subdomain.group(3))
                && NAME.matcher(host).matches()) {
            if (subdomain.group(1).length() > Site.LABEL_CHARS_MAX) {
                throw new HttpException(400, "this root is too long for a DNS label; request it by its path");
            }
            return new Site(scheme, subdomain.group(3), true, "/" + subdomain.group(2) + "/" + subdomain.group(1));
        }
        if (!guard.allowsHost(host)) {
            throw new HttpException(
                    403,
                    "this gateway answers only to IP addresses, local names and the names given with --allow-host");
        }
        return new Site(scheme, host, false, "");
    }

    private boolean hasSubdomains(String host) {
        Matcher name = NAME.matcher(host);
        return name.matches() && (name.group(1).equals("localhost") || hostNames.contains(name.group(1)));
    }
}
