package dev.starling.testing.accounts;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.config.ImmutableSettings;
import dev.starling.testing.accounts.Accounts.Stage;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The rules of each class: those of {@code accounts.txt}, and the default for each collection that the file does not name. */
final class Ledger {
    static final String PREFIX = "dev.starling.";

    private static final Set<Stage> AT_REST = Set.of(Stage.IDLE, Stage.DISCONNECTED);
    private static final Set<Stage> UNTIL_CLOSED = Set.of(Stage.BUSY, Stage.IDLE, Stage.DISCONNECTED);

    /** The simulator's classes that lead to a program's objects. The others also lead to those of crashed processes. */
    private static final Pattern DRIVERS = Pattern.compile(
            "sim\\.(link\\.|concurrent\\.|SimDatagram|SimNode|SimulatedPeerDriver|PeerPlacement\\$\\$|tcp\\.Tcp(Stack|Connection)).*");

    private static final Pattern TEST_CODE = Pattern.compile(".*(/test-classes/|-tests\\.jar)");

    /** The product's own collections. Their entries are counted in the field that holds them. */
    private static final Map<String, String> SIZES =
            Map.of("ShrinkingMap", ".size()", "ExpiryHeap", ".size()", "LazyQueue", ".waiting");

    /** An account that equals its recount, or else zero, at some stages. */
    record Rule(
            String name,
            Set<Stage> stages,
            Expression account,
            @Nullable Expression recount) {
        long excess(Object owner, Heap heap) {
            return account.sum(owner, heap) - (recount == null ? 0 : recount.sum(owner, heap));
        }

        boolean searchesHeap() {
            return account.searchesHeap() || (recount != null && recount.searchesHeap());
        }
    }

    /** The references to follow in the objects of a class, the condition for leaving an object out, and its rules. */
    record Layout(List<Getter> references, @Nullable Expression skip, List<Rule> rules) {
        boolean isEmpty() {
            return references.isEmpty() && rules.isEmpty();
        }
    }

    private final Map<String, List<Rule>> declared = new HashMap<>();
    private final Map<String, String> skipped = new HashMap<>();
    private final Map<Class<?>, Layout> layouts = new ConcurrentHashMap<>();

    static Ledger read(String resource) {
        Ledger ledger = new Ledger();
        try (InputStream in = Ledger.class.getResourceAsStream(resource)) {
            for (String line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
                if (!line.isBlank() && !line.startsWith("#")) {
                    String[] words = (line + " ").split(" +", 3);
                    ledger.add(words[0], words[1], words[2].strip());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ledger;
    }

    private void add(String type, String keyword, String text) {
        switch (keyword) {
            case "idle" -> declare(type, AT_REST, text);
            case "online" -> declare(type, Set.of(Stage.IDLE), text);
            case "connected" -> declare(type, Set.of(Stage.DISCONNECTED), text);
            case "open" -> declare(type, Set.of(Stage.CLOSED), text);
            case "retained" -> declare(type, Set.of(), text);
            case "recount" -> {
                String[] sides = text.split(" = ", 2);
                rulesOf(type)
                        .add(new Rule(
                                type + " " + sides[0],
                                UNTIL_CLOSED,
                                new Expression(sides[0]),
                                new Expression(sides[1])));
            }
            case "skip" -> skipped.put(type, text);
            case "unchecked" -> {}
            default -> throw new IllegalArgumentException("a line of " + type + " has the unknown keyword " + keyword);
        }
    }

    private void declare(String type, Set<Stage> stages, String accounts) {
        for (String account : accounts.split(" +", -1)) {
            rulesOf(type).add(new Rule(type + " " + account, stages, new Expression(account), null));
        }
    }

    private List<Rule> rulesOf(String type) {
        return declared.computeIfAbsent(type, first -> new ArrayList<>());
    }

    Layout layoutOf(Class<?> type) {
        Layout known = layouts.get(type);
        return known != null ? known : layouts.computeIfAbsent(type, this::inspect);
    }

    private Layout inspect(Class<?> type) {
        List<Getter> references = new ArrayList<>();
        List<Rule> rules = new ArrayList<>();
        for (Class<?> level = type; level != null && isVisited(level); level = level.getSuperclass()) {
            List<Rule> own = declared.getOrDefault(nameOf(level), List.of());
            rules.addAll(own);
            for (Field field : level.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && mayLeadToAccounts(field.getType())) {

                    references.add(Getter.of(field));
                    Rule usual = defaultRule(field);
                    if (usual != null
                            && own.stream().noneMatch(rule -> rule.recount == null && rule.name.equals(usual.name))) {
                        rules.add(usual);
                    }
                }
            }
        }
        String skip = skipped.getOrDefault(nameOf(type), "");
        return new Layout(references, skip.isEmpty() ? null : new Expression(skip), rules);
    }

    private static @Nullable Rule defaultRule(Field field) {
        Class<?> owner = field.getDeclaringClass();
        Class<?> type = field.getType();
        String name = nameOf(owner);
        boolean isTable = name.startsWith("internal.core.collections.") || SIZES.containsKey(owner.getSimpleName());
        // A private record holds the state of its owner, whereas the others are messages and values.
        boolean isValue = (owner.isRecord() && !Modifier.isPrivate(owner.getModifiers()))
                || owner.getSuperclass() == ImmutableSettings.class;
        if (isValue || owner.isHidden() || field.isSynthetic() || isOfSimulator(name) || isTable) {
            return null;
        }
        String size = SIZES.get(type.getSimpleName());
        if (size != null) {
            return new Rule(name + " " + field.getName() + size, AT_REST, new Expression(field.getName() + size), null);
        }
        return Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type)
                ? new Rule(name + " " + field.getName(), AT_REST, Expression.mutableEntries(field), null)
                : null;
    }

    private boolean mayLeadToAccounts(Class<?> type) {
        if (type.isArray()) {
            return mayLeadToAccounts(type.getComponentType());
        }
        return !Modifier.isFinal(type.getModifiers()) || Heap.isContainer(type) || isVisited(type);
    }

    private boolean isVisited(Class<?> type) {
        if (!type.getName().startsWith(PREFIX) || type.isEnum() || isOfTest(type)) {
            return false;
        }
        String name = nameOf(type);
        if (isOfSimulator(name)) {
            return DRIVERS.matcher(name).matches();
        }
        return skipped.entrySet().stream()
                .noneMatch(skip -> skip.getValue().isEmpty() && (name + ".").startsWith(skip.getKey() + "."));
    }

    /** A test's fields also hold the objects of crashed processes, whereas its lambdas capture those of the running one. */
    static boolean isOfTest(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        return !type.isHidden()
                && source != null
                && TEST_CODE.matcher(String.valueOf(source.getLocation())).matches();
    }

    static String nameOf(Class<?> type) {
        return type.getName().replace(PREFIX, "");
    }

    static boolean isOfSimulator(String name) {
        return name.startsWith("sim.") || name.startsWith("internal.simulator.");
    }
}
