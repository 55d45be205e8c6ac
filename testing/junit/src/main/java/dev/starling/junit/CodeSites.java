package dev.starling.junit;

import dev.starling.internal.simulator.step.Step;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Recognizes a place in the application's code when it runs again, on any node. The numbers serve only for comparison, so an edit that
 * moves code does not change a campaign.
 */
final class CodeSites {
    /** A site that a node has not run for this long counts as rare. */
    private static final double RARE_MS = 3_000;

    private static final int FRAMES = 12;
    private static final Pattern IDENTIFIER = Pattern.compile("\\p{Alnum}*\\d\\p{Alnum}*");
    private static final List<String> PLATFORM =
            List.of("java.", "jdk.", "sun.", "dev.starling.sim.", "dev.starling.internal.simulator.");

    /**
     * One execution of a site.
     *
     * @param interest how likely a site of this kind is to change the application's state, up to 1
     * @param rarity how unusual the site has lately been on this node, up to 1
     */
    record Visit(Node node, Step step, long site, double interest, double rarity) {}

    private record Key(Node node, long site) {}

    private final Map<String, Integer> tasks = new HashMap<>();
    private final Map<Key, Long> visitedMs = new HashMap<>();
    private final Set<Long> inTurn = new HashSet<>();
    private boolean loggedInTurn;

    /** Classifies a step other than a packet. The site of a turn includes the places at which the task has logged or used the disk. */
    Visit visit(Node node, Step step, String name, long nowMs) {
        double interest = switch (step) {
            case POINT -> 1;
            case TASK -> loggedInTurn ? 0.8 : inTurn.isEmpty() ? 0.03 : 0.25;
            default -> 0.06;
        };
        long site = step == Step.DISK ? noteCaller() : step == Step.TASK ? endTurn(name) : name.hashCode();
        Long previousMs = visitedMs.put(new Key(node, site), nowMs);
        double absence = previousMs == null ? 1 : Math.min(1, (nowMs - previousMs) / RARE_MS);
        return new Visit(node, step, site, interest, step == Step.POINT ? absence : absence * absence);
    }

    void logged() {
        noteCaller();
        loggedInTurn = true;
    }

    /** Forgets the places of the current turn, which may never end because its process has crashed. */
    void clearTurn() {
        inTurn.clear();
        loggedInTurn = false;
    }

    private long endTurn(String task) {
        long site = tasks.computeIfAbsent(
                task, name -> IDENTIFIER.matcher(name).replaceAll("").hashCode());
        for (long place : inTurn) {
            site += place;
        }
        clearTurn();
        return site;
    }

    private long noteCaller() {
        long site = StackWalker.getInstance()
                .walk(frames -> frames.filter(frame -> PLATFORM.stream().noneMatch(frame.getClassName()::startsWith))
                        .limit(FRAMES)
                        .mapToLong(frame -> ((long) frame.getMethodName().hashCode() << 16) + frame.getByteCodeIndex())
                        .reduce(0, (hash, frame) -> (hash + frame) * 0x9e3779b97f4a7c15L));
        inTurn.add(site);
        return site;
    }
}
