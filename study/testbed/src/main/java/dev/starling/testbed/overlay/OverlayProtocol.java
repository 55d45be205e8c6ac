package dev.starling.testbed.overlay;

import dev.starling.testbed.run.Network;
import dev.starling.testbed.run.OpenFiles;
import dev.starling.testbed.run.Protocol;
import dev.starling.testbed.run.Setup;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An overlay network, whose peers publish or search in rounds. {@code version} matters only for Gnutella. */
public record OverlayProtocol(OverlayKind overlay, OverlaySettings.GnutellaVersion version) implements Protocol {
    /** The command for a round that lasts until it has reached all peers, instead of a fixed time. */
    public static final String COMPLETE_ROUND = ROUND + " complete";

    private static final List<Form> FORMS = List.of(
            new Form("kill WHOM", "server, root, a share such as 30%, or a peer's number"),
            new Form("join [N]", "one more peer, or N"),
            new Form("partition PARTS", "halves as 50%, or parts as 0-4 | 5-9; gossipsub and kademlia"),
            new Form("heal", "end the partition"),
            new Form("hostile N", "add N peers that eclipse a key (kademlia) or forward nothing (gossipsub)"),
            new Form("overlay NAME", "restart the same number of peers with another overlay"));

    /** Creates the protocol with the first version of Gnutella. */
    public OverlayProtocol(OverlayKind overlay) {
        this(overlay, OverlaySettings.GnutellaVersion.V0_4);
    }

    @Override
    public Kind kind() {
        return Kind.OVERLAY;
    }

    @Override
    public String label() {
        return overlay.toString();
    }

    @Override
    public Map<String, Object> settings() {
        return Map.of("gnutella", version.toString());
    }

    @Override
    public String commandLine(Setup setup) {
        return "testbed --overlay " + overlay + (overlay == OverlayKind.GNUTELLA ? " --gnutella " + version : "") + " "
                + setup.commonOptions();
    }

    @Override
    public List<Form> forms() {
        return FORMS;
    }

    @Override
    public String normalize(String line) {
        String normal = line.strip().replaceAll("\\s+", " ");
        if (!normal.equals(ROUND) && !normal.equals(COMPLETE_ROUND)) {
            OverlayControl.parse(normal);
        }
        return normal;
    }

    @Override
    public void requireFeasible(Setup setup) {
        jobSettings(setup);
        Optional<String> shortage = setup.simulated() ? Optional.empty() : OpenFiles.shortage(sockets(setup.peers()));
        if (shortage.isPresent()) {
            throw new IllegalArgumentException(
                    "an overlay of " + setup.peers() + " real peers " + shortage.get() + " add --simulated");
        }
    }

    /** Returns an estimate of the sockets that real peers open. Both ends of each link are in this process. */
    private long sockets(int peers) {
        int linksEach = switch (overlay) {
            case KADEMLIA -> 30;
            case GOSSIPSUB -> 8;
            case GOSSIP, PLUMTREE, GNUTELLA, NAPSTER -> 2;
        };
        return peers * (1L + Math.min(peers - 1, linksEach));
    }

    /** Returns the settings of the job. */
    public OverlaySettings jobSettings(Setup setup) {
        OverlaySettings settings =
                OverlaySettings.of(overlay, setup.peers(), setup.seed()).version(version);
        return setup.simulated() ? settings.simulated() : settings;
    }

    @Override
    public Network open(Network.Context context) {
        return new OverlayNetwork(jobSettings(context.scenario().setup()), context);
    }
}
