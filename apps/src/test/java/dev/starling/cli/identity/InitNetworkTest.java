package dev.starling.cli.identity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.bootstrap.BootstrapFallback;
import dev.starling.node.network.PublicServices;
import dev.starling.node.profile.RememberedPeersFile;
import dev.starling.node.profile.UserFolders;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a plain {@code init} says about the public services. */
@NullMarked
class InitNetworkTest {
    private static final String NODE =
            "/ip4/192.0.2.7/tcp/4001/p2p/12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq";

    private final Path home;

    InitNetworkTest(@TempDir Path home) {
        this.home = home;
    }

    private Cli.Result init(Optional<PublicServices> found, String option) {
        return new Cli()
                .variable("STARLING_HOME", home.toString())
                .publicServices(found)
                .call("init", option);
    }

    @Test
    void it_fails_with_the_remedies_if_nothing_works_and_keeps_the_profile() {
        Cli.Result result = init(Optional.of(new PublicServices(false, List.of(), false)), "--json");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.out()).contains("\"reached\":[]");
        assertThat(result.out() + result.err()).contains("cannot be reached", "starling init HOST", "--lan");
        assertThat(home.resolve("identity.key")).exists();
    }

    @Test
    void it_says_which_service_is_missing() {
        Cli.Result withoutNetwork = init(Optional.of(new PublicServices(false, List.of(), true)), "--json");
        assertThat(withoutNetwork.exitCode()).isZero();
        assertThat(withoutNetwork.out()).contains("\"reached\":[\"mailbox\"]");
        assertThat(withoutNetwork.err()).contains("will not find each other");

        Cli.Result withoutMailbox = init(Optional.of(new PublicServices(true, List.of(), false)), "--json");
        assertThat(withoutMailbox.out()).contains("\"reached\":[\"network\"]");
        assertThat(withoutMailbox.err()).contains("codes do not work");
    }

    @Test
    void nodes_from_the_list_of_kubo_are_remembered_but_do_not_become_seeds() {
        init(Optional.of(new PublicServices(true, List.of(Multiaddr.parse(NODE)), true)), "--json");

        UserFolders folders = UserFolders.required(Map.of("STARLING_HOME", home.toString()));
        assertThat(new RememberedPeersFile(folders, List.of(BootstrapFallback.PUBLIC_NETWORK)).read())
                .containsExactly(Multiaddr.parse(NODE));
        assertThat(home.resolve("config.toml")).content().doesNotContain(NODE);
    }

    @Test
    void no_test_contacts_nothing() {
        assertThat(init(Optional.empty(), "--no-test").exitCode()).isZero();
    }
}
