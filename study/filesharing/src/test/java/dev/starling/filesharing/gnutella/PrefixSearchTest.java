package dev.starling.filesharing.gnutella;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrefixSearchTest {
    @ParameterizedTest
    @CsvSource({
        "Moonlight Sonata.mp3, moon, true",
        "Moonlight Moonshine.mp3, MO, true",
        "Moonlight Sonata.mp3, son moo, true",
        "Moonlight Sonata.mp3, light, false",
        "Moonlight Sonata.mp3, moon sun, false",
        "月光奏鸣曲.mp3, 月光, true",
        "月光奏鸣曲第一乐章.mp3, 月光奏, true",
        "Café del Mar.mp3, cafe, true",
        "Cafeteria.mp3, café, true",
        "track12.mp3, track, true",
        "track12.mp3, track1, false"
    })
    void a_term_matches_the_beginning_of_a_word_also_in_the_routing_table(String name, String query, boolean matches) {
        Library library = Library.of(List.of(new GnutellaMessage.Result(1, 1, Bytes.utf8(name), Bytes.EMPTY)));
        assertThat(library.find(Bytes.utf8(query), 10)).hasSize(matches ? 1 : 0);
        if (matches) {
            assertThat(RouteTable.of(library.matchingTerms(), 65_536).mayMatch(Library.words(Bytes.utf8(query))))
                    .isTrue();
        }
    }
}
