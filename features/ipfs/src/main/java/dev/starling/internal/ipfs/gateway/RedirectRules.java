package dev.starling.internal.ipfs.gateway;

import dev.starling.core.Bytes;
import dev.starling.ipfs.IpfsPath;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A site's {@code _redirects} file (specs.ipfs.tech/http-gateways/web-redirects-file). Its text is held as ISO 8859-1, so that each
 * character is one byte of a name.
 */
final class RedirectRules {
    static final String FILE_NAME = "_redirects";
    static final int BYTES_MAX = 64 << 10;

    /** A rule can repeat a long placeholder thousands of times. */
    private static final int TARGET_CHARS_MAX = 16 << 10;

    private static final String SPLAT = "splat";
    private static final List<String> STATUSES = List.of("200", "301", "302", "303", "307", "308", "404", "410", "451");
    private static final Pattern BLANKS = Pattern.compile("[ \t]+");
    private static final Pattern URL = Pattern.compile("(?is)(https?|ip[fn]s)://.+");
    private static final Pattern PLACEHOLDER = Pattern.compile(":([A-Za-z0-9_]+)");

    /**
     * The response that a rule asks for.
     *
     * @param target a percent-encoded path or URL
     */
    record Action(int status, String target) {
        boolean isRedirect() {
            return status / 100 == 3;
        }

        /** Returns the target without its query and its fragment. */
        String path() {
            return target.split("[?#]", 2)[0];
        }

        /** Returns the target with the parameters of the request, which replace those of the rule that have the same name. */
        String location(String requestQuery) {
            if (requestQuery.isEmpty()) {
                return target;
            }
            String[] fragment = target.split("#", 2);
            String[] own = fragment[0].split("\\?", 2);
            Set<String> given = parameters(requestQuery).map(Action::name).collect(Collectors.toSet());
            Stream<String> kept = parameters(own.length < 2 ? "" : own[1]).filter(one -> !given.contains(name(one)));
            return own[0] + "?" + Stream.concat(kept, parameters(requestQuery)).collect(Collectors.joining("&"))
                    + (fragment.length < 2 ? "" : "#" + fragment[1]);
        }

        private static Stream<String> parameters(String query) {
            return Stream.of(query.split("&", -1)).filter(parameter -> !parameter.isEmpty());
        }

        private static String name(String parameter) {
            return parameter.split("=", 2)[0];
        }
    }

    /** The pattern has the segments before an asterisk. The splat prefix is what precedes the asterisk in its own segment. */
    private record Rule(List<String> pattern, Optional<String> splatPrefix, String target, int status) {}

    private final List<Rule> rules;

    private RedirectRules(List<Rule> rules) {
        this.rules = rules;
    }

    /** Parses a file, or throws {@link IllegalArgumentException} with the line and the reason. */
    static RedirectRules parse(byte[] file) {
        if (file.length > BYTES_MAX) {
            throw new IllegalArgumentException("it has more than " + BYTES_MAX + " bytes");
        }
        // Editors on Windows write a byte order mark.
        String[] lines = new String(file, StandardCharsets.ISO_8859_1)
                .replaceFirst("^\\xef\\xbb\\xbf", "")
                .split("\n", -1);
        List<Rule> rules = new ArrayList<>();
        for (int index = 0; index < lines.length; index++) {
            String line = lines[index].strip();
            try {
                if (!line.isEmpty() && !line.startsWith("#")) {
                    rules.add(parseRule(BLANKS.split(line, -1)));
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("in line " + (index + 1) + ", " + e.getMessage(), e);
            }
        }
        return new RedirectRules(rules);
    }

    private static Rule parseRule(String[] fields) {
        if (fields.length < 2 || fields.length > 3) {
            throw new IllegalArgumentException("a rule must have the form FROM TO [STATUS]");
        }
        String from = fields[0];
        String status = fields.length == 3 ? fields[2] : "301";
        int asterisk = from.indexOf('*');
        if (status.endsWith("!")) {
            throw new IllegalArgumentException("the rule is forced, but rules apply only to paths that do not exist");
        } else if (!STATUSES.contains(status)) {
            throw new IllegalArgumentException(
                    "the status " + status + " is not one of " + String.join(", ", STATUSES));
        } else if (!from.startsWith("/") || (asterisk >= 0 && asterisk < from.length() - 1)) {
            throw new IllegalArgumentException(
                    "FROM must begin with a slash, and may have an asterisk only at its end");
        } else if (!fields[1].startsWith("/") && !URL.matcher(fields[1]).matches()) {
            throw new IllegalArgumentException("TO must begin with a slash, http://, https://, ipfs:// or ipns://");
        }
        int end = asterisk < 0 ? from.length() : from.lastIndexOf('/') + 1;
        List<String> pattern = Stream.of(from.substring(0, end).split("/", -1))
                .filter(segment -> !segment.isEmpty())
                .toList();
        Set<String> names = new HashSet<>();
        for (String segment : pattern) {
            if (segment.startsWith(":") && !names.add(segment)) {
                throw new IllegalArgumentException("FROM has the placeholder " + segment + " twice");
            }
        }
        Optional<String> splatPrefix = asterisk < 0 ? Optional.empty() : Optional.of(from.substring(end, asterisk));
        return new Rule(pattern, splatPrefix, UrlEncoding.visible(fields[1]), Integer.parseInt(status));
    }

    /**
     * Returns the action of the first rule that matches a path.
     *
     * @throws IllegalArgumentException if that rule cannot be carried out
     */
    Optional<Action> match(List<Bytes> path) {
        for (Rule rule : rules) {
            Optional<Map<String, String>> values = bind(rule, path);
            if (values.isPresent()) {
                Action action = new Action(rule.status(), expand(rule.target(), values.get()));
                if (!action.isRedirect() && !action.target().startsWith("/")) {
                    throw new IllegalArgumentException(
                            "a rule with the status " + rule.status() + " needs a path of this site, not a URL");
                }
                return Optional.of(action);
            }
        }
        return Optional.empty();
    }

    /** Returns the percent-encoded values of the placeholders if the rule matches. */
    private static Optional<Map<String, String>> bind(Rule rule, List<Bytes> path) {
        int fixed = rule.pattern().size();
        if (path.size() < fixed || (path.size() > fixed && rule.splatPrefix().isEmpty())) {
            return Optional.empty();
        }
        Map<String, String> values = new HashMap<>();
        for (int index = 0; index < fixed; index++) {
            String expected = rule.pattern().get(index);
            String encoded = IpfsPath.percentEncode(path.get(index));
            if (expected.startsWith(":")) {
                values.put(expected.substring(1), encoded);
            } else if (!expected.equals(encoded) && !encode(expected).equals(encoded)) {
                return Optional.empty();
            }
        }
        if (rule.splatPrefix().isPresent()) {
            String rest = UrlEncoding.segments(path.subList(fixed, path.size()));
            String prefix = encode(rule.splatPrefix().get());
            if (!rest.startsWith(prefix)) {
                return Optional.empty();
            }
            values.put(SPLAT, rest.substring(prefix.length()));
        }
        return Optional.of(values);
    }

    private static String encode(String latin1) {
        return IpfsPath.percentEncode(Bytes.wrap(latin1.getBytes(StandardCharsets.ISO_8859_1)));
    }

    private static String expand(String target, Map<String, String> values) {
        StringBuilder expanded = new StringBuilder();
        Matcher placeholder = PLACEHOLDER.matcher(target);
        while (placeholder.find() && expanded.length() <= TARGET_CHARS_MAX) {
            // Neither a percent-encoded value nor a placeholder has the characters that a replacement would interpret.
            placeholder.appendReplacement(expanded, values.getOrDefault(placeholder.group(1), placeholder.group()));
        }
        if (placeholder.appendTail(expanded).length() > TARGET_CHARS_MAX) {
            throw new IllegalArgumentException(
                    "the target of a rule has more than " + TARGET_CHARS_MAX + " characters");
        }
        // A visitor's path must not turn the target into "//host", which would redirect to another site.
        while (!target.startsWith("//") && expanded.indexOf("//") == 0) {
            expanded.deleteCharAt(0);
        }
        return expanded.toString();
    }
}
