package dev.starling.cli.dht;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.encoding.Cid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContentLinkTest {
    private static final String CID = "bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"" + CID + "\"",
                "ipfs://" + CID + "?filename=a.txt",
                "<https://gateway.example/ipfs/" + CID + "/#top>.",
                "https://" + CID + ".ipfs.gateway.example/",
                "http://127.0.0.1:8080/ipfs/" + CID + "?download=true"
            })
    void a_cid_is_found_in_the_links_that_people_paste(String pasted) {
        assertThat(new ProvideCommand.ContentId().convert(pasted)).isEqualTo(Cid.parse(CID));
        assertThat(new LookupTarget.Converter().convert(pasted)).isEqualTo(new LookupTarget.OfContent(Cid.parse(CID)));
    }

    @Test
    void a_file_name_gets_advice_on_how_to_obtain_its_cid() {
        assertThatThrownBy(() -> new ProvideCommand.ContentId().convert("holiday/film.mp4"))
                .hasMessageContaining("the name of a file");
    }
}
