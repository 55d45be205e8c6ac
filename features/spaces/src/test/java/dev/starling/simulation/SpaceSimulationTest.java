package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.documents.OpenDocument;
import dev.starling.encoding.Multiaddr;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.PeerException;
import dev.starling.spaces.Member;
import dev.starling.spaces.Receipt;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;

/** Guests join and write under all faults, and one of them is removed and goes on writing. */
@Tag("large")
class SpaceSimulationTest {
    private final Map<String, Space> spaces = new TreeMap<>();
    private final Map<String, String> links = new TreeMap<>();
    private final Set<String> stored = new TreeSet<>();
    /** What Ann has written since she knew that the removal was on her disk. */
    private final Set<String> secrets = new TreeSet<>();

    private final List<Node> keepers = new ArrayList<>();
    private int edits;
    private boolean compacts;
    private boolean removing;
    private boolean removed;

    @SimulationTest(seeds = 2)
    void members_converge_with_each_stored_edit_and_the_removed_one_learns_nothing_new(Simulation simulation) {
        Variety variety = new Variety(simulation);
        if (variety.chooses("a keeper")) {
            keepers.add(simulation.node("box", node -> open(variety, node).keep(anybody -> true, 1 << 24)));
        }
        compacts = variety.chooses("compactions");
        Node eve = simulation.node("eve", node -> runGuest(simulation, variety, node));
        simulation.node("ben", node -> runGuest(simulation, variety, node));
        simulation.node("ann", node -> runFounder(simulation, variety, node, eve));

        variety.runWithFaults(ofSeconds(60));

        simulation.eventually("the members agree", ofMinutes(15), () -> {
            assertThat(secrets).isNotEmpty();
            assertThat(spaces).containsKeys("ann", "ben", "eve");
            assertThat(words("ann")).doesNotHaveDuplicates().containsAll(stored).isEqualTo(words("ben"));
            assertThat(space("ben").members()).isEqualTo(space("ann").members());
            assertThat(space("eve").self()).isEmpty();
        });
        assertThat(secrets).isNotEmpty().noneMatch(words("eve")::contains);
        Baseline.check(simulation, () -> {}, SpaceStepsTest.SESSIONS);
    }

    private Space space(String name) {
        return Optional.ofNullable(spaces.get(name)).orElseThrow(() -> new AssertionError(name + " has no space"));
    }

    private List<String> words(String name) {
        try (OpenDocument notes = space(name).document("notes")) {
            return notes.withLock(
                    document -> document.text("text").toString().lines().toList());
        }
    }

    private Spaces open(Variety variety, Node node) {
        spaces.remove(node.name());
        try {
            return Spaces.on(variety.openPeer(node, Operations.withState(node))).onProblem(node::log);
        } catch (PeerException unreadable) {
            assertThat(unreadable.code()).isEqualTo(PeerException.Code.STORAGE);
            node.kill(ofSeconds(1));
            throw unreadable;
        }
    }

    private void runFounder(Simulation simulation, Variety variety, Node node, Node eve) {
        Operations operations = new Operations(simulation, node);
        Spaces own = open(variety, node);
        while (own.list().isEmpty()) {
            if (links.isEmpty()) {
                operations.attempt("create", ofMinutes(2), timeout -> own.create("Club", "Ann"));
            }
            operations.pause(ofSeconds(1));
        }
        Space space = own.list().getFirst();
        spaces.put("ann", space);
        OpenDocument notes = space.document("notes");
        while (!simulation.isHealed() || secrets.isEmpty() || links.size() < 2) {
            if (space.self().isPresent()) {
                manage(space, eve);
                String word = write(node, notes, /* lasts= */ true);
                if (removed) {
                    secrets.add(word);
                }
                if (compacts && edits % 3 == 0) {
                    space.compact();
                }
            }
            operations.pause(ofSeconds(3));
        }
    }

    private void manage(Space space, Node eve) {
        for (Node keeper : keepers) {
            if (space.memberOf(keeper.peerId()).isEmpty()) {
                space.addKeeper("Box", Multiaddr.of(keeper.peerId()));
            }
        }
        for (String guest : List.of("ben", "eve")) {
            if (!links.containsKey(guest)) {
                String link = space.invite(guest, Role.WRITER).link();
                if (space.receipt().await(Receipt.Progress::saved, ofSeconds(5))) {
                    links.put(guest, link);
                }
            }
        }
        Optional<Member> target = space.memberOf(eve.peerId());
        if (target.isPresent() && spaces.containsKey("eve") && edits > 12) {
            space.remove(target.get());
            removing = true;
        }
        removed |= removing
                && space.memberOf(eve.peerId()).isEmpty()
                && space.receipt().await(Receipt.Progress::saved, ofSeconds(5));
    }

    private void runGuest(Simulation simulation, Variety variety, Node node) {
        Operations operations = new Operations(simulation, node);
        Spaces own = open(variety, node);
        Optional<Space> joined = Optional.empty();
        while (joined.isEmpty()) {
            operations.pause(ofSeconds(1));
            String link = links.get(node.name());
            if (link != null) {
                joined = operations.attempt("join", ofSeconds(30), timeout -> own.join(link, timeout));
            }
            if (joined.isEmpty() && removing && node.name().equals("eve")) {
                joined = own.list().stream().findFirst();
            }
        }
        spaces.put(node.name(), joined.get());
        OpenDocument notes = joined.get().document("notes");
        while (!simulation.isHealed() && joined.get().self().isPresent()) {
            write(node, notes, /* lasts= */ node.name().equals("ben"));
            operations.pause(ofSeconds(3));
        }
    }

    private String write(Node node, OpenDocument notes, boolean lasts) {
        String word = node.name() + edits++;
        notes.edit(document -> document.text("text").insert(0, word + "\n"));
        if (notes.awaitStored(ofSeconds(5)) && lasts) {
            stored.add(word);
        }
        return word;
    }
}
