package dev.starling.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CausalOrderTest {
    private final CausalOrder<String> order = new CausalOrder<>(5);

    private List<String> arrived(String id, long nowNs, String... after) {
        return order.arrived(id, List.of(after), id, nowNs);
    }

    @Test
    void an_answer_waits_for_all_that_its_author_had_read() {
        assertThat(arrived("both", 0, "tea?", "soup?")).isEmpty();
        assertThat(arrived("fine", 0, "both")).isEmpty();
        assertThat(arrived("soup?", 0)).containsExactly("soup?");
        assertThat(arrived("tea?", 0)).containsExactly("tea?", "both", "fine");
        assertThat(order.latest()).containsExactly("fine");
        assertThat(order.early()).isZero();
    }

    @Test
    void what_names_something_that_never_comes_silences_nobody() {
        arrived("answer", 0, "liar");
        arrived("liar", 1, "nothing");
        arrived("hen", 2, "egg");
        arrived("egg", 2, "hen");
        assertThat(order.due(4)).isEmpty();
        assertThat(order.due(5)).containsExactly("liar", "answer");
        assertThat(order.due(7)).containsExactlyInAnyOrder("hen", "egg");
        assertThat(arrived("nothing", 8)).as("nothing is read twice").containsExactly("nothing");
        assertThat(order.early()).isEqualTo(2);
    }

    @Test
    void in_whatever_order_they_come_each_is_read_once_and_after_those_it_names() {
        Random random = new Random(1);
        Map<String, List<String>> after = new LinkedHashMap<>();
        for (int i = 0; i < 300; i++) {
            after.put("m" + i, i < 3 ? List.of() : List.of("m" + random.nextInt(i), "m" + random.nextInt(i)));
        }
        List<String> coming = new ArrayList<>(after.keySet());
        Collections.shuffle(coming, random);
        List<String> read = new ArrayList<>();
        coming.forEach(id -> read.addAll(order.arrived(id, after.getOrDefault(id, List.of()), id, 0)));
        assertThat(read).containsExactlyInAnyOrderElementsOf(coming);
        after.forEach(
                (id, before) -> assertThat(read.subList(0, read.indexOf(id)).containsAll(before))
                        .as(id)
                        .isTrue());
    }
}
