package dev.starling.internal.ipfs.gateway;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes HTML, the XML formats and JSON by their beginning, which is given as ISO 8859-1. */
final class TextSniffer {
    private static final Pattern START = Pattern.compile("(?:\\xef\\xbb\\xbf)?\\s*+");

    /** White space, a processing instruction, a comment, or a document type other than HTML's with its internal subset. */
    private static final Pattern PROLOGUE_ITEM =
            Pattern.compile("(?s)\\s++|<\\?.*?\\?>|<!--.*?-->|<!DOCTYPE\\s++(?!(?i:html))[^\\[>]*+(?:\\[.*?]\\s*+)?>");

    /** The tags of the WHATWG standard, and two more with which generated pages begin. */
    private static final Pattern HTML = Pattern.compile(
            "(?i)<(!doctype\\s++html|html|head|script|iframe|h1|div|font|table|a|style|title|b|body|br|p|meta|link)[\\s>]");

    private static final Pattern ROOT_ELEMENT = Pattern.compile("<(?:[\\w.-]++:)?([\\w.-]++)[\\s/>]");
    private static final Map<String, String> XML_FORMATS =
            Map.of("svg", "image/svg+xml", "rss", "application/rss+xml", "feed", "application/atom+xml");

    private static final Pattern JSON_TOKEN = Pattern.compile(
            "\\s*+(?:([\\[\\]{},:])|\"(?:[^\"\\\\\\x00-\\x1f]++|\\\\.)*+\"|-?[0-9]++(?:\\.[0-9]++)?(?:[eE][+-]?[0-9]++)?|true|false|null)");

    private TextSniffer() {}

    /** Tests whether the text begins like markup or JSON, whose type may depend on much later bytes. */
    static boolean isStructured(String text) {
        int start = start(text);
        return start == text.length() || "<{[".indexOf(text.charAt(start)) >= 0;
    }

    private static int start(String text) {
        Matcher start = START.matcher(text);
        return start.lookingAt() ? start.end() : 0;
    }

    /**
     * Returns the type of structured text.
     *
     * @param truncated whether the file may continue
     */
    static Optional<String> typeOf(String text, boolean truncated) {
        String body = text.substring(start(text));
        if (body.startsWith("<")) {
            return ofMarkup(body);
        }
        return (body.startsWith("{") || body.startsWith("[")) && isJson(body, truncated)
                ? Optional.of("application/json")
                : Optional.empty();
    }

    private static Optional<String> ofMarkup(String text) {
        int position = 0;
        for (Matcher item = PROLOGUE_ITEM.matcher(text);
                item.region(position, text.length()).lookingAt(); ) {
            position = item.end();
        }
        String rest = text.substring(position);
        Matcher root = ROOT_ELEMENT.matcher(rest);
        boolean xml = text.startsWith("<?xml");
        boolean html = HTML.matcher(rest).lookingAt();
        if (root.lookingAt() && XML_FORMATS.containsKey(root.group(1))) {
            return Optional.of(XML_FORMATS.get(root.group(1)));
        } else if (xml) {
            return Optional.of(
                    html && rest.contains("http://www.w3.org/1999/xhtml")
                            ? "application/xhtml+xml"
                            : "application/xml");
        }
        // The standard takes any text that begins with a comment for HTML.
        return html || text.startsWith("<!--") ? Optional.of("text/html") : Optional.empty();
    }

    /** Checks the tokens and their nesting, which is enough to tell JSON from logs, INI files and Markdown that begin with a bracket. */
    private static boolean isJson(String text, boolean truncated) {
        Matcher token = JSON_TOKEN.matcher(text);
        int position = 0;
        int depth = 0;
        while (token.region(position, text.length()).lookingAt()) {
            position = token.end();
            String mark = token.group(1);
            if ("{".equals(mark) || "[".equals(mark)) {
                depth++;
            } else if (("}".equals(mark) || "]".equals(mark)) && --depth == 0) {
                return text.substring(position).isBlank();
            }
        }
        // The last token may be cut off: a string, which can be long, or a number or a literal.
        String rest = text.substring(position).strip();
        return truncated && (rest.startsWith("\"") || rest.length() < "false".length());
    }
}
