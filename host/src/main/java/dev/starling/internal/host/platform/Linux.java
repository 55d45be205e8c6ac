package dev.starling.internal.host.platform;

import java.util.List;

/** The differences between Linux and other Unix systems. */
final class Linux implements Platform {
    @Override
    public int socketPathBytesMax() {
        return 106;
    }

    @Override
    public boolean dontFragmentTrustsIcmp() {
        return true;
    }

    @Override
    public boolean hasNotifySocket() {
        return true;
    }

    /** In a session of its own, a newly started browser does not receive the terminal's Ctrl-C. */
    @Override
    public List<String> browserCommand(String url) {
        return List.of("setsid", "xdg-open", url);
    }

    @Override
    public String listSocketsCommand(boolean tcp) {
        return tcp ? "ss -ltnp" : "ss -lunp";
    }

    @Override
    public String listAddressesCommand() {
        return "ip addr";
    }
}
