package dev.starling.internal.host.problems;

import dev.starling.encoding.PeerId;
import dev.starling.peer.protocol.HostProtocol;
import java.util.List;

/** The identities that a host has found in use by two live processes. Implementations are thread-safe. */
public interface DuplicateReports extends HostProtocol {
    /** Returns those identities, which may include the host's own. That of another peer stays until its last connection ends. */
    List<PeerId> duplicates();
}
