package dev.starling.internal.host.platform;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The differences between macOS and other Unix systems. */
final class MacOs implements Platform {
    @Override
    public Location configFolder() {
        return new Location("HOME", "Library/Application Support/Starling");
    }

    @Override
    public Location dataFolder() {
        return configFolder();
    }

    /** The JDK uses {@code F_FULLFSYNC}, which takes several milliseconds. */
    @Override
    public boolean forceFlushesDrive() {
        return true;
    }

    @Override
    public boolean hasScopedResolvers() {
        return true;
    }

    @Override
    public ServiceManager serviceManager() {
        return ServiceManager.LAUNCHD;
    }

    @Override
    public boolean hasDesktop(Map<String, String> environment) {
        return !environment.containsKey("SSH_CONNECTION");
    }

    @Override
    public List<String> browserCommand(String url) {
        return List.of("open", url);
    }

    /** Apple's TN3179 exempts the programs that Terminal or SSH starts, but not the agents of launchd. */
    @Override
    public Optional<String> localNetworkAdvice() {
        return Optional.of(
                "since macOS 15, a service reaches the local network only if java is allowed in System Settings >"
                        + " Privacy & Security > Local Network");
    }
}
