package dev.starling.arch;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaFieldAccess.AccessType;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keeps the list of accounts, which the simulation tests check, in step with the product's counters. */
@Tag("large")
final class AccountsTest {
    private static final String LEDGER = "core/src/test/resources/dev/starling/testing/accounts/accounts.txt";
    private static final String PREFIX = House.ROOT + ".";

    /** The modules and packages whose code runs on simulated peers. */
    private static final Pattern SIMULATED =
            Pattern.compile("(protocols|host|worlds/sockets/.*/net/store|features(?!/compute/))/.*");

    private static final Set<String> NUMBERS =
            Set.of("int", "long", "int[]", "long[]", "AtomicInteger", "AtomicLong", "LongAdder", "Semaphore");

    /** A subtraction from a variable, or the addition of an amount that may be negative. */
    private static final Pattern LOWERING = Pattern.compile("--(?:\\w+\\.)*(\\w+)|\\b(\\w++)(?:\\[[^;=\\n]*])?(?:--| -="
            + "|\\.(?:decrement|getAndDecrement|release\\()"
            + "|(?: \\+= |\\.(?:add|addAndGet|getAndAdd)\\()[^;]*?(?:-|\\b(?:change|delta|sign)\\b)"
            + "| = (?:Math\\.max\\(0, )?\\2 - )");

    private static final Pattern NEGATIVE_CALL = Pattern.compile("\\b(\\w++)\\((?:[^;()]*, )?-[\\w(]");
    private static final Pattern METHOD = Pattern.compile("(?ms)^( ++)[\\w ]*void (\\w+)\\([^{;]*+\\{\\n(.*?)^\\1}");
    private static final Pattern ADDITION = Pattern.compile("\\b(\\w++)(?: \\+= |\\.addAndGet\\()");
    private static final Pattern WORD = Pattern.compile("\\b[a-z][\\w$]*");

    private record Line(String type, String keyword, List<String> words) {}

    private final List<Line> lines = Sources.read(Sources.repositoryFile(LEDGER))
            .lines()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .map(line -> (line + " ").split(" +", 3))
            .map(parts -> new Line(
                    PREFIX + parts[0],
                    parts[1],
                    WORD.matcher(parts[2]).results().map(MatchResult::group).toList()))
            .toList();

    @Test
    void every_number_that_the_code_lowers_is_declared() {
        Map<String, Set<String>> loweredByFile = new HashMap<>();
        for (Path file : Sources.main()) {
            String name = Sources.name(file);
            if (SIMULATED.matcher(name).matches()) {
                loweredByFile.put(
                        name.replaceAll(".*/main/java/|\\.java$", "").replace('/', '.'), lowered(Sources.read(file)));
            }
        }
        Set<String> missing = new TreeSet<>();
        for (JavaClass type : House.MAIN) {
            for (JavaField field : type.getFields()) {
                if (isCounter(field, loweredByFile) && !isDeclared(field)) {
                    missing.add(type.getName().substring(PREFIX.length()) + " " + field.getName());
                }
            }
        }
        assertThat(missing).as("counters that need a line in %s", LEDGER).isEmpty();
    }

    private static boolean isCounter(JavaField field, Map<String, Set<String>> loweredByFile) {
        return NUMBERS.contains(field.getRawType().getSimpleName())
                && !field.getModifiers().contains(JavaModifier.STATIC)
                && field.getAccessesToSelf().stream()
                        .filter(access -> !field.getRawType().isPrimitive()
                                || (access.getAccessType() == AccessType.SET
                                        && !access.getOrigin().isConstructor()))
                        .anyMatch(access -> loweredByFile
                                .getOrDefault(fileOf(access.getOriginOwner().getName()), Set.of())
                                .contains(field.getName()));
    }

    private boolean isDeclared(JavaField field) {
        String owner = field.getOwner().getName();
        return lines.stream()
                .anyMatch(line -> line.keyword.equals("skip")
                        ? line.words.isEmpty() && (owner + ".").startsWith(line.type + ".")
                        : line.words.contains(field.getName())
                                && fileOf(line.type).equals(fileOf(owner)));
    }

    private static String fileOf(String type) {
        return type.split("\\$", 2)[0];
    }

    private static Set<String> lowered(String source) {
        Set<String> signed = NEGATIVE_CALL
                .matcher(source)
                .results()
                .map(call -> call.group(1))
                .collect(Collectors.toSet());
        Stream<MatchResult> byArgument = METHOD.matcher(source)
                .results()
                .filter(method -> signed.contains(method.group(2)))
                .flatMap(method -> ADDITION.matcher(method.group(3)).results());
        return Stream.concat(LOWERING.matcher(source).results(), byArgument)
                .map(match -> match.group(match.group(1) == null ? 2 : 1))
                .collect(Collectors.toSet());
    }

    @Test
    void each_form_of_lowering_is_found() {
        String source = """
                a--; --other.b; c -= 2; d[i]--; e.decrementAndGet(); f.addAndGet(-bytes); g.release();
                h += after - before; i += change; j = Math.max(0, j - 1); total++; sum += bytes; left = max - 1;
                count(peer, -bytes);
                    void count(PeerId peer, int bytes) {
                        k += bytes;
                    }
                """;
        assertThat(lowered(source)).containsExactlyInAnyOrder("a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k");
    }

    @Test
    void every_line_names_an_existing_class_and_existing_members() {
        Set<String> members = new HashSet<>(Set.of("halves", "keySet"));
        House.MAIN.forEach(type -> type.getMembers().forEach(member -> members.add(member.getName())));
        List<Line> stale = new ArrayList<>(lines);
        stale.removeIf(line -> line.words.isEmpty()
                ? House.MAIN.contain(line.type) || House.MAIN.containPackage(line.type)
                : House.MAIN.contain(line.type)
                        && members.containsAll(line.words)
                        && hasMember(line.type, line.words.getFirst()));
        assertThat(stale).as("outdated lines of %s", LEDGER).isEmpty();
    }

    private static boolean hasMember(String type, String name) {
        return House.MAIN.get(type).getAllMembers().stream()
                .anyMatch(member -> member.getName().equals(name));
    }
}
