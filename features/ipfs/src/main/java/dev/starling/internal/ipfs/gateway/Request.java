package dev.starling.internal.ipfs.gateway;

import dev.starling.internal.http.HttpExchange;
import dev.starling.ipfs.IpfsPath;
import java.util.Map;
import java.util.Optional;

/**
 * A request for content.
 *
 * @param path the requested path, which may begin with a name
 */
record Request(
        HttpExchange exchange, Site site, Url url, Map<String, String> query, IpfsPath path, Negotiation negotiation) {
    /**
     * A request target as the client has sent it, except that all bytes outside visible ASCII are percent-encoded.
     *
     * @param query the query without its question mark
     */
    record Url(String path, String query) {
        static Url of(String target) {
            String ascii = UrlEncoding.visible(target);
            int mark = ascii.indexOf('?');
            return mark < 0 ? new Url(ascii, "") : new Url(ascii.substring(0, mark), ascii.substring(mark + 1));
        }

        /** Appends this query to a location that has none. */
        String withQuery(String location) {
            return query.isEmpty() ? location : location + "?" + query;
        }
    }

    ResponseFormat format() {
        return negotiation.format();
    }

    /** Returns the name under which the client wants to save the response. */
    Optional<String> filename() {
        return Optional.ofNullable(query.get("filename")).filter(name -> !name.isEmpty());
    }

    boolean isDownload() {
        return "true".equals(query.get("download"));
    }

    boolean isOnlyIfCached() {
        return exchange.head().has("cache-control", "only-if-cached");
    }
}
