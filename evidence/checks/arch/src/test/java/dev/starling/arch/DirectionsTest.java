package dev.starling.arch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Who imports whom. */
@Tag("large")
final class DirectionsTest {
    @Test
    void the_classes_of_the_house_are_found() {
        assertThat(House.MAIN.contain("dev.starling.core.Machine")).isTrue();
        assertThat(House.MAIN.contain("dev.starling.internal.srp.SrpMachine")).isTrue();
        assertThat(House.MAIN.contain("dev.starling.peer.Peer")).isTrue();
        assertThat(House.MAIN.contain(House.class)).isFalse();
    }

    @Test
    void every_class_has_a_layer() {
        Rules.everyClassHasALayer(House.ROOT).check(House.MAIN);
    }

    @ParameterizedTest
    @EnumSource(Layer.class)
    void a_layer_imports_only_those_it_may(Layer layer) {
        Rules.directions(layer, House.ROOT).check(House.MAIN);
    }

    @ParameterizedTest
    @EnumSource(Layer.class)
    void a_layer_uses_only_its_own_libraries(Layer layer) {
        Rules.libraries(layer, House.ROOT).check(House.MAIN);
    }

    @Test
    void packages_do_not_depend_on_each_other_in_circles() {
        Rules.noCycles(House.ROOT, Modules.EXPORTED).check(House.MAIN);
    }

    @Test
    void the_interfaces_of_a_peer_do_not_depend_on_their_implementation() {
        Rules.interfacesDoNotSeeTheHost(House.ROOT).check(House.MAIN);
    }

    @ParameterizedTest
    @EnumSource(names = {"NET", "SIM"})
    void programs_meet_each_world_in_one_class(Layer world) {
        Rules.oneCommandClassSees(world, House.ROOT).check(House.MAIN);
    }
}
