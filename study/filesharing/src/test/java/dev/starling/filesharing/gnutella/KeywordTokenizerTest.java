package dev.starling.filesharing.gnutella;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.filesharing.gnutella.GnutellaMessage.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Names as words that other programs hash alike. */
class KeywordTokenizerTest {
    @ParameterizedTest
    @CsvSource({
        "Café Müller - Ça va.mp3, cafe muller ca va mp3",
        "STRASSE Straße straße, strasse",
        "Ångström Smørrebrød, angstrom sm ø rrebr",
        "Ærø, æ ø",
        "Οδυσσέας ΟΔΥΣΣΈΑΣ, οδυσσεασ",
        "Дядя Ёж, дядя еж",
        "ﬁne ① Ⅳ １２, fine iv 12",
        "東京事変 live, 東京事変 live",
        "がんばれ, がんばれ",
        "don't_stop (a) 50%, don stop 50"
    })
    void letters_lose_case_and_accents_and_a_word_ends_where_the_script_does(String name, String words) {
        assertThat(Library.words(Bytes.utf8(name))).containsExactly(words.split(" "));
    }

    @Test
    void a_name_is_found_with_its_accents_without_them_and_in_decomposed_form() {
        Result song = new Result(1, 1, Bytes.utf8("Café.mp3"), Bytes.EMPTY);
        Library library = Library.of(List.of(song));
        for (String asked : List.of("café", "CAFE", "cafe\u0301")) {
            assertThat(library.find(Bytes.utf8(asked), 10)).as(asked).containsExactly(song);
        }
    }
}
