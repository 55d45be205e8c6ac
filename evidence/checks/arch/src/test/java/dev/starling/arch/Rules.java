package dev.starling.arch;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvent;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.EnumSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The rules. Each takes a root package, so that it can be tried on the fixtures that break it. */
final class Rules {
    private Rules() {}

    /** Every class lies in a layer; otherwise the other rules would not see it. */
    static ArchRule everyClassHasALayer(String root) {
        return classes()
                .should(condition("lie in a layer", (type, events) -> {
                    if (Layer.of(type.getName(), root).isEmpty()) {
                        events.add(violated(type, type.getName() + " lies in no known layer"));
                    }
                }))
                .as("every class has a layer");
    }

    /** A layer imports only those it may. */
    static ArchRule directions(Layer layer, String root) {
        Set<Layer> allowed = EnumSet.copyOf(layer.mayImport());
        allowed.add(layer);
        return inLayers(EnumSet.of(layer), root, "import only what it may", (type, events) -> {
            for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                JavaClass target = dependency.getTargetClass().getBaseComponentType();
                boolean ours = target.getPackageName().startsWith(root + ".");
                if (ours
                        && !Layer.of(target.getName(), root)
                                .map(allowed::contains)
                                .orElse(false)) {
                    events.add(violated(type, dependency.getDescription()));
                }
            }
        });
    }

    /** A layer uses only the JDK, its annotations, and the libraries it is meant to. */
    static ArchRule libraries(Layer layer, String root) {
        return inLayers(EnumSet.of(layer), root, "use only its own libraries", (type, events) -> {
            for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                String name = dependency.getTargetClass().getBaseComponentType().getName();
                boolean known =
                        dependency.getTargetClass().getBaseComponentType().isPrimitive()
                                || name.startsWith("java.")
                                || name.startsWith("dev.starling.")
                                || name.startsWith("org.jspecify.annotations.")
                                || layer.libraries.stream()
                                        .anyMatch(prefix -> prefix.equals("*") || name.startsWith(prefix + "."));
                if (!known) {
                    events.add(violated(type, dependency.getDescription()));
                }
            }
        });
    }

    /** The classes of these layers keep away from something. */
    static ArchRule avoid(Set<Layer> layers, Forbidden forbidden, String root) {
        return inLayers(layers, root, "not " + forbidden.what(), (type, events) -> {
            for (JavaAccess<?> access : type.getAccessesFromSelf()) {
                if (forbidden.access().test(access)) {
                    events.add(violated(type, access.getDescription()));
                }
            }
            for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                if (forbidden.type().test(dependency.getTargetClass().getBaseComponentType())) {
                    events.add(violated(type, dependency.getDescription()));
                }
            }
        });
    }

    /** No method takes a lock. Synchronized blocks are not visible in an import; the source scan looks for those. */
    static ArchRule noSynchronizedMethods(Set<Layer> layers, String root) {
        return inLayers(
                layers,
                root,
                "not have synchronized methods",
                (type, events) -> type.getMethods().stream()
                        .filter(method -> method.getModifiers().contains(JavaModifier.SYNCHRONIZED))
                        .forEach(method -> events.add(violated(type, method.getDescription() + " is synchronized"))));
    }

    /** Programs choose their world in one class, and otherwise know only what both worlds offer. */
    static ArchRule oneCommandClassSees(Layer world, String root) {
        return classes()
                .that(areIn(EnumSet.of(Layer.COMMANDS), root))
                .should(new ArchCondition<JavaClass>("see " + world + " in one class only") {
                    private final SortedSet<String> seeing = new TreeSet<>();

                    @Override
                    public void check(JavaClass type, ConditionEvents events) {
                        boolean sees = type.getDirectDependenciesFromSelf().stream()
                                .map(Dependency::getTargetClass)
                                .filter(target -> !opensNoWorld(target, root))
                                .anyMatch(areIn(EnumSet.of(world), root));
                        if (sees) {
                            seeing.add(topLevel(type).getName());
                        }
                    }

                    @Override
                    public void finish(ConditionEvents events) {
                        events.add(new SimpleConditionEvent(
                                seeing, seeing.size() <= 1, "classes that see " + world + ": " + seeing));
                    }
                })
                .allowEmptyShould(true);
    }

    /** Tunnels and web pages work on the peer that they are given, and the others only handle files, errors and values. None has a simulated counterpart. */
    private static boolean opensNoWorld(JavaClass type, String root) {
        return Stream.of(
                        "net.tunnel.",
                        "net.torrent.",
                        "net.web.",
                        "net.StateFolder",
                        "node.control.ControlFrame$Message",
                        "transfer.DownloadFolder",
                        "internal.documents.web.",
                        "internal.http.site.MonitoringServer",
                        "internal.transfer.disk.",
                        "internal.transfer.web.",
                        "internal.store.state.KeyFile",
                        "internal.ipfs.",
                        "internal.torrent.disk.",
                        "internal.torrent.access.",
                        "internal.store.disk.",
                        "internal.store.lines.",
                        "internal.host.errno.")
                .anyMatch(prefix -> type.getName().startsWith(root + "." + prefix));
    }

    /**
     * No package depends on another one that depends on it. A public package and the internal code behind it name each other, so the rule
     * ignores the dependencies on the public packages of the same module. Between modules, Maven allows no cycle.
     *
     * <p>{@code peer.protocol} has the extension points of {@code peer}, which take its types and which its options accept, so the rule ignores their
     * dependencies on {@code peer}.
     */
    static ArchRule noCycles(String root, Set<String> exported) {
        return slices().matching(root + ".(**)")
                .should()
                .beFreeOfCycles()
                .ignoreDependency(
                        DescribedPredicate.<JavaClass>describe(
                                "internal", type -> !exported.contains(type.getPackageName())),
                        DescribedPredicate.<JavaClass>describe(
                                "public", type -> exported.contains(type.getPackageName())))
                .ignoreDependency(
                        JavaClass.Predicates.resideInAPackage(root + ".peer.protocol"),
                        JavaClass.Predicates.resideInAPackage(root + ".peer"))
                .allowEmptyShould(true);
    }

    /** The host implements the interfaces of {@code peer} and its extension points, so they must not name the host's code. */
    static ArchRule interfacesDoNotSeeTheHost(String root) {
        return noClasses()
                .that()
                .resideInAPackage(root + ".peer..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(root + ".internal.host..");
    }

    private static DescribedPredicate<JavaClass> areIn(Set<Layer> layers, String root) {
        return DescribedPredicate.describe(
                "are in " + layers,
                type -> Layer.of(type.getName(), root).filter(layers::contains).isPresent());
    }

    private static ArchRule inLayers(Set<Layer> layers, String root, String what, Check check) {
        return classes()
                .that(areIn(layers, root))
                .should(condition(what, check))
                .as(layers + " should " + what)
                .allowEmptyShould(true);
    }

    private interface Check {
        void accept(JavaClass type, ConditionEvents events);
    }

    private static ArchCondition<JavaClass> condition(String what, Check check) {
        return new ArchCondition<>(what) {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                check.accept(type, events);
            }
        };
    }

    private static ConditionEvent violated(JavaClass type, String message) {
        return SimpleConditionEvent.violated(type, message);
    }

    private static JavaClass topLevel(JavaClass type) {
        return type.getEnclosingClass().map(Rules::topLevel).orElse(type);
    }
}
