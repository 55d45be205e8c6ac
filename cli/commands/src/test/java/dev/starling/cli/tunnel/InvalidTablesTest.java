package dev.starling.cli.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.profile.Configuration;
import dev.starling.identity.Identity;
import dev.starling.node.host.AppliedSettings;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.TomlContent;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.node.profile.UserFolders;
import dev.starling.reach.Ticket;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The access that a file with mistakes grants. Each step is a new run of {@code up} with the stored grants. */
@NullMarked
class InvalidTablesTest {
    private static final String SSH = "[expose.ssh];target = 22;";
    private static final String BOTH = SSH + "allow = ['a', 'b'];";

    private final UserFolders folders;
    private Contacts contacts = Contacts.of(Map.of("a", peer(1), "b", peer(2), "c", peer(3)));

    InvalidTablesTest(@TempDir Path home) {
        folders = new UserFolders(home, home);
    }

    private static Ticket peer(int seed) {
        return Ticket.of(Identity.generate(new SplittableRandom(seed)).peerId(), List.of(), List.of());
    }

    private String admitted(String lines) throws IOException {
        return admitted(lines, StandardCharsets.UTF_8);
    }

    private String admitted(String lines, Charset charset) throws IOException {
        Path file = Files.writeString(folders.configFile(), lines.replace(";", "\r\n"), charset);
        TunnelTables tables =
                TunnelTables.of(new Configuration(Optional.of(file), TomlContent.read(file), Map.of(), List.of()));
        AppliedSettings applied = new AppliedSettings(Optional.of(folders));
        List<TunnelDeclaration> granted = applied.grant(tables.exposes(), tables.invalidExposes(), contacts);
        applied.save(List.of());
        return contacts.all().keySet().stream()
                .filter(name -> granted.stream()
                        .anyMatch(one -> one.name().equals("ssh")
                                && one.rule(contacts)
                                        .test(contacts.resolve(name).peerId())))
                .collect(Collectors.joining());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            allow = []                                    | ``
            ;                                             | ``
            allow = ['a'];[expose.web];target =           | a
            allow = ['c'];[expose.web;allow = ['b']       | c
            target = 22;expose.web];allow = ['b']         | ``
            allow = ['a', 'c'];x =                        | a
            allow = ['a', 'c' # 'b';[ping]                | a
            allow = [;'a',;# 'b',;];[ping                 | a
            allow = [a, b, c]                             | ab
            allow = 'a, c'                                | a
            allow = ['a', '!']                            | a
            allow = ['a'];public = true                   | a
            public = true;x =                             | ``
            allow = ['a', 'b'];allow = ['b', 'c']         | b
            allow = ['a', 'b'];[expose.ssh];allow = []    | ``
            //allow = ['a', 'b']                          | ``
            allow = [;'a',;// 'b',;]                      | a
            allow = ['a' /* 'b' */]                       | a
            allow = ['a'];#[web];target = 8;allow = ['b'] | a
            allow = ['a'][web];target = 8;allow = ['b']   | a
            alow = ['a', 'c'];x =                         | ``
            noallow = ['a'];x =                           | ``
            allow = [];alow = ['a'];x =                   | ``
            """)
    void an_invalid_table_admits_only_the_peers_that_had_access_and_are_still_named(String lines, String expected)
            throws IOException {
        assertThat(admitted(BOTH)).isEqualTo("ab");
        assertThat(admitted(SSH + lines)).isEqualTo(expected);
    }

    @Test
    void a_valid_table_runs_after_a_broken_one_and_if_it_is_pasted_twice() throws IOException {
        assertThat(admitted("[expose.web];allow = ['c;" + BOTH + BOTH)).isEqualTo("ab");
    }

    @Test
    void a_table_inside_a_string_is_not_a_table() throws IOException {
        assertThat(admitted("x = ;old = \"\"\";" + BOTH + "[ping];\"\"\"")).isEmpty();
    }

    @Test
    void withdrawn_access_does_not_return_with_an_invalid_table() throws IOException {
        admitted(BOTH);
        admitted(SSH + "allow = ['a'];x =");
        assertThat(admitted(BOTH + "x =")).isEqualTo("a");
        admitted("");
        assertThat(admitted(BOTH + "x =")).isEmpty();
    }

    @Test
    void an_invalid_table_grants_nothing_to_another_peer_or_target() throws IOException {
        admitted(BOTH);
        contacts = Contacts.of(Map.of("a", peer(1), "b", peer(4)));
        assertThat(admitted(BOTH + "x =")).isEqualTo("a");
        assertThat(admitted(BOTH.replace("22", "23") + "x =")).isEmpty();
    }

    @Test
    void a_table_that_admitted_no_peer_admits_none_when_it_is_invalid() throws IOException {
        admitted(SSH + "allow = []");
        assertThat(admitted(BOTH + "x =")).isEmpty();
    }

    @Test
    void a_table_is_not_public_behind_the_comment_marker_of_another_language() throws IOException {
        assertThat(admitted(SSH + "public = true")).isEqualTo("abc");
        assertThat(admitted(SSH + "//public = true")).isEmpty();
    }

    @Test
    void a_repaired_contact_regains_its_access_to_an_invalid_table() throws IOException {
        admitted(BOTH);
        Contacts whole = contacts;
        contacts = Contacts.readFile(Files.writeString(folders.contactsFile(), "a = 'typo'\nb = '" + peer(2) + "'"));
        assertThat(admitted(SSH + "allow = ['a'];x =")).isEmpty();
        contacts = whole;
        assertThat(admitted(BOTH + "x =")).isEqualTo("a");
    }

    @Test
    void a_stored_socket_that_has_become_a_folder_does_not_erase_the_access_to_other_tunnels() throws IOException {
        Path socket = folders.data().resolve("app.sock");
        admitted(BOTH + "[expose.app];target = 'unix:" + socket + "';allow = ['c']");
        Files.createDirectory(socket);
        assertThat(admitted(BOTH + "x =")).isEqualTo("ab");
    }

    @Test
    void a_host_that_is_named_like_a_protocol_is_stored() throws IOException {
        String table = BOTH.replace("22", "'/dns/http/tcp/80'");
        admitted(table);
        assertThat(admitted(table + "x =")).isEqualTo("ab");
    }

    @Test
    void a_contact_below_a_stray_line_can_be_removed() throws IOException {
        Files.writeString(folders.contactsFile(), "nas.old\na = '" + peer(1) + "'\n");
        Contacts.remove(folders, "a");
        assertThat(folders.contactsFile()).hasContent("nas.old");
    }

    @ParameterizedTest
    @ValueSource(strings = {"i", ":wq", "'", "]", "\u00e4"})
    void stray_characters_before_a_header_lock_no_peer_out_of_that_table_or_the_one_above(String stray)
            throws IOException {
        String web = "[expose.web];target = 80;allow = ['c'];";
        admitted(BOTH + web);
        assertThat(admitted(BOTH + stray + web)).isEqualTo("ab");
        assertThat(admitted(web + stray + BOTH)).isEqualTo("ab");
        assertThat(admitted(stray + BOTH + web)).isEqualTo("ab");
    }

    @ParameterizedTest
    @ValueSource(strings = {"//", "-- ", "REM ", "<!-- ", "%", "OFF "})
    void a_header_behind_the_comment_marker_of_another_language_ends_only_its_own_tunnel(String marker)
            throws IOException {
        String web = "[expose.web];target = 80;allow = ['c'];";
        admitted(BOTH + web);
        assertThat(admitted(BOTH + marker + web)).isEqualTo("ab");
        assertThat(admitted(web + marker + BOTH)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"[", "nas.old", "[c = 'ticket'"})
    void a_malformed_line_in_the_contacts_does_not_affect_the_entries_below_it(String line) throws IOException {
        Contacts read = Contacts.readFile(Files.writeString(
                folders.contactsFile(), "a = '" + peer(1) + "'\n" + line + "\nb = '" + peer(2) + "'\n"));
        assertThat(read.all()).containsOnlyKeys("a", "b");
        assertThat(read.problems()).singleElement().asString().contains("line 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"[removed]", "[old friends]", "[fr\u00fcher]", "i[removed]", "[removed", "removed]"})
    void a_contact_below_a_header_has_no_access_even_if_the_header_is_malformed(String header) throws IOException {
        Path file = Files.writeString(folders.contactsFile(), "x =\n" + header + "\na = '" + peer(1) + "'\n");
        assertThat(Contacts.readFile(file).all()).isEmpty();
    }

    @Test
    void a_mistyped_header_admits_no_peer() throws IOException {
        String mistyped = BOTH.replace("expose", "expsoe");
        assertThat(admitted(mistyped)).isEmpty();
        admitted(SSH + "allow = ['a']");
        assertThat(admitted(mistyped)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"alow", "only"})
    void a_public_table_with_an_unknown_key_admits_no_peer(String key) throws IOException {
        assertThat(admitted(SSH + "public = true")).isEqualTo("abc");
        assertThat(admitted(SSH + "public = true;" + key + " = [a]")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16BE", "UTF-16LE", "x-UTF-16LE-BOM"})
    void a_file_in_utf_16_can_only_reduce_access(String name) throws IOException {
        Charset charset = Charset.forName(name);
        assertThat(admitted(BOTH)).isEqualTo("ab");
        assertThat(admitted(SSH + "public = true", charset)).isEmpty();
        assertThat(admitted(BOTH)).isEqualTo("ab");
        assertThat(admitted(SSH + "allow = ['a', 'c']", charset)).isEqualTo("a");
        assertThat(admitted("# No tunnels.", charset)).isEmpty();
    }
}
