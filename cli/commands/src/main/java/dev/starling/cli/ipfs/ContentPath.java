package dev.starling.cli.ipfs;

import dev.starling.cli.dht.ContentLink;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.host.http.UrlText;
import dev.starling.ipfs.IpfsPath;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a CID with an optional path, an {@code /ipfs/} or {@code /ipns/} path, an {@code ipfs://} link or a gateway URL. */
final class ContentPath implements ITypeConverter<IpfsPath> {
    ContentPath() {}

    @Override
    public IpfsPath convert(String text) {
        // Every character of a file name below the CID counts, also a final full stop.
        String stripped = withScheme(Texts.stripped(text));
        String bare =
                ContentLink.path(stripped).matches("(?s)(/ip[fn]s/)?\\w[^/:]*/.+") ? stripped : Texts.pasted(stripped);
        String path = ContentLink.path(bare);
        boolean url = bare.matches("(?s)[A-Za-z]+:/.*");
        if (url && !path.startsWith("/")) {
            throw invalid(
                    bare,
                    "the URL has neither /ipfs/CID nor /ipns/NAME; for a site with a DNSLink record, write /ipns/DOMAIN");
        }
        if (path.matches("(?s)[\\w-]+(\\.[\\w-]+)+(/.*)?")) {
            throw invalid(bare, "for a domain with a DNSLink record, write /ipns/" + path);
        }
        try {
            return url ? IpfsPath.parseUrlPath(path) : IpfsPath.parse(path);
        } catch (IllegalArgumentException e) {
            throw invalid(bare, e.getMessage() + "; check that it was copied completely");
        }
    }

    private static TypeConversionException invalid(String text, String reason) {
        return new TypeConversionException(
                "\"" + UrlText.redact(text) + "\" is not a CID (such as bafybei…) or a path with one: " + reason);
    }

    /** Browsers show a gateway's URL without its scheme. Unlike a CID, the host name contains a dot or a port. */
    private static String withScheme(String text) {
        return text.matches(
                        "(?s)[\\w-]+(\\.[\\w-]+|:[0-9]+)+/ip[fn]s/.+|[a-z0-9]{30,}\\.ip[fn]s\\..+|[a-z0-9]+-[a-z0-9-]+\\.ipns\\..+")
                ? "https://" + text
                : text;
    }
}
