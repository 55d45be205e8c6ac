package dev.starling.internal.nat.traversal;

import static dev.starling.internal.nat.behavior.Mapping.ADDRESS_AND_PORT_DEPENDENT;
import static dev.starling.internal.nat.behavior.Mapping.ADDRESS_DEPENDENT;
import static dev.starling.internal.nat.behavior.Mapping.ENDPOINT_INDEPENDENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.starling.core.Endpoint;
import dev.starling.internal.nat.behavior.Filtering;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ObservationsTest {
    private static final String A1 = "198.51.100.1:3478";
    private static final String A1_OTHER_PORT = "198.51.100.1:3479";
    private static final String A2 = "203.0.113.2:3478";
    private static final String A2_OTHER_PORT = "203.0.113.2:3479";
    private static final String A3 = "192.0.2.3:3478";

    /** Pairs of a reflector and the port that it has seen us at. */
    private static List<Observation> seen(Object... reflectorsAndPorts) {
        List<Observation> observations = new ArrayList<>();
        for (int i = 0; i < reflectorsAndPorts.length; i += 2) {
            observations.add(new Observation(
                    Endpoint.parse((String) reflectorsAndPorts[i]), outer((int) reflectorsAndPorts[i + 1])));
        }
        return observations;
    }

    private static Endpoint outer(int port) {
        return Endpoint.parse("100.70.0.9:" + port);
    }

    @Test
    void all_reflectors_see_one_endpoint_where_the_mapping_does_not_depend_on_the_destination() {
        assertThat(Observations.mapping(seen(A1, 5000, A2, 5000, A3, 5000))).isEqualTo(ENDPOINT_INDEPENDENT);
    }

    @Test
    void both_ports_of_an_address_see_the_same_where_the_mapping_depends_on_the_address() {
        assertThat(Observations.mapping(seen(A1, 5000, A1_OTHER_PORT, 5000, A2, 6000, A2_OTHER_PORT, 6000)))
                .isEqualTo(ADDRESS_DEPENDENT);
        assertThat(Observations.mapping(seen(A1, 5000, A1_OTHER_PORT, 5000, A2, 6000, A3, 7000)))
                .isEqualTo(ADDRESS_DEPENDENT);
    }

    @Test
    void every_reflector_sees_another_port_where_the_mapping_depends_on_the_port_too() {
        assertThat(Observations.mapping(seen(A1, 5000, A1_OTHER_PORT, 5001, A2, 5002)))
                .isEqualTo(ADDRESS_AND_PORT_DEPENDENT);
    }

    @Test
    void reflectors_at_different_addresses_cannot_tell_what_a_mapping_depends_on_and_the_worst_is_assumed() {
        assertThat(Observations.mapping(seen(A1, 5000, A2, 6000))).isEqualTo(ADDRESS_AND_PORT_DEPENDENT);
    }

    @Test
    void one_reflector_of_three_that_lies_decides_nothing() {
        List<Observation> observations = seen(A1, 666, A2, 5000, A3, 5000);
        assertThat(Observations.mapping(observations)).isEqualTo(ENDPOINT_INDEPENDENT);
        assertThat(Observations.publicEndpoint(observations)).isEqualTo(outer(5000));
    }

    @Test
    void among_equals_the_first_answer_names_the_public_endpoint() {
        assertThat(Observations.publicEndpoint(seen(A1, 5000, A2, 6000))).isEqualTo(outer(5000));
        assertThatIllegalArgumentException().isThrownBy(() -> Observations.publicEndpoint(List.of()));
    }

    @Test
    void to_a_single_reflector_a_port_that_was_kept_speaks_for_an_easy_nat() {
        assertThat(Observations.mapping(5000, outer(5000))).isEqualTo(ENDPOINT_INDEPENDENT);
        assertThat(Observations.mapping(5000, outer(6000)).isHard()).isTrue();
    }

    @Test
    void a_filter_is_as_strict_as_what_came_in_allows() {
        assertThat(Filtering.of(true, true)).isEqualTo(Filtering.ENDPOINT_INDEPENDENT);
        assertThat(Filtering.of(true, false)).isEqualTo(Filtering.ENDPOINT_INDEPENDENT);
        assertThat(Filtering.of(false, true)).isEqualTo(Filtering.ADDRESS_DEPENDENT);
        assertThat(Filtering.of(false, false)).isEqualTo(Filtering.ADDRESS_AND_PORT_DEPENDENT);
    }
}
