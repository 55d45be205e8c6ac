package dev.starling.internal.ipfs.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProviderRecordTest {
    private static final String ID = "12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq";
    private static final String RECORD = """
            {"Schema":"peer","ID":"ID","Extra":{"ID":"x"},"Protocols":["transport-bitswap"],\
            "Addrs":["/ip4/192.0.2.7/tcp/4001","/future/1","/dns4/example.org/tcp/443/https"]}""".replace(":\"ID\"", ":\"" + ID + "\"");

    private static List<ProviderRecord> decode(String json) {
        return ProviderRecord.decode(Bytes.utf8(json).toArray());
    }

    @Test
    void json_and_ndjson_are_read_and_unknown_parts_are_skipped() {
        ProviderRecord expected = new ProviderRecord(
                PeerId.parse(ID),
                List.of(Multiaddr.parse("/ip4/192.0.2.7/tcp/4001")),
                List.of("https://example.org:443"));
        String unknown = RECORD.replace("\"peer\"", "\"other\"");
        assertThat(decode("{\"Providers\":[" + unknown + "," + RECORD + ",{\"Schema\":\"peer\"}]}"))
                .containsExactly(expected);
        assertThat(decode(RECORD + "\n" + unknown + "\n")).containsExactly(expected);
        assertThat(decode("{\"Providers\":null}")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "/dns/a.example/https, https://a.example:443",
        "/dns/a.example/tls/http, https://a.example:443",
        "/dns4/a.example/http, http://a.example:80",
        "/ip6/2001:db8::1/tcp/8080/http, http://[2001:db8::1]:8080",
        "/ip4/192.0.2.7/tcp/8443/tls/sni/a.example/http, https://a.example:8443"
    })
    void each_form_of_an_http_address_names_a_gateway(String address, String url) {
        assertThat(decode(RECORD.replace("/dns4/example.org/tcp/443/https", address)))
                .flatExtracting(ProviderRecord::gateways)
                .containsExactly(url);
    }

    @ParameterizedTest
    @ValueSource(strings = {"<html>", "[]", "{\"Providers\":[{", "{\"Providers\":[1,"})
    void anything_else_is_refused(String body) {
        assertThatThrownBy(() -> decode(body)).isInstanceOf(IllegalArgumentException.class);
    }
}
