package dev.starling.runner;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Tests that are selected by name. Patterns are separated by commas and have the form {@code [!]CLASS[#METHOD[+METHOD…]]}. A class may
 * have its package, an asterisk stands for any text, and an exclamation mark excludes. Without an inclusion, {@code *Test} is included.
 */
final class TestSelection {
    /** A test method. Its type is the binary name of its class. */
    record Test(String type, String method) {}

    private record Rule(String text, Pattern type, Pattern method) {
        boolean matchesType(String name) {
            return type.matcher(name.split("\\$", 2)[0]).matches();
        }

        boolean matches(Test test) {
            return matchesType(test.type()) && method.matcher(test.method()).matches();
        }
    }

    private final List<Rule> inclusions = new ArrayList<>();
    private final List<Rule> exclusions = new ArrayList<>();

    TestSelection(String patterns) {
        for (String pattern : patterns.strip().split("\\s*,\\s*")) {
            if (pattern.startsWith("!")) {
                exclusions.addAll(rules(pattern.substring(1)));
            } else if (!pattern.isEmpty()) {
                inclusions.addAll(rules(pattern));
            }
        }
        if (inclusions.isEmpty()) {
            inclusions.addAll(rules("*Test"));
        }
    }

    private static List<Rule> rules(String pattern) {
        String[] parts = pattern.split("#", 2);
        Pattern type = Pattern.compile("(.*\\.)?" + regex(parts[0]));
        if (parts.length == 1) {
            return List.of(new Rule(pattern, type, Pattern.compile(".*")));
        }
        return Arrays.stream(parts[1].split("\\+"))
                .map(method -> new Rule(parts[0] + "#" + method, type, Pattern.compile(regex(method))))
                .toList();
    }

    private static String regex(String glob) {
        return Arrays.stream(glob.split("\\*", -1)).map(Pattern::quote).collect(Collectors.joining("[^.]*"));
    }

    boolean mayInclude(String type) {
        return inclusions.stream().anyMatch(rule -> rule.matchesType(type));
    }

    boolean includes(Test test) {
        return inclusions.stream().anyMatch(rule -> rule.matches(test))
                && exclusions.stream().noneMatch(rule -> rule.matches(test));
    }

    /** Returns the inclusions that match none of these tests, for example because a test was renamed. */
    List<String> unmatched(List<Test> tests) {
        return inclusions.stream()
                .filter(rule -> tests.stream().noneMatch(rule::matches))
                .map(Rule::text)
                .toList();
    }
}
