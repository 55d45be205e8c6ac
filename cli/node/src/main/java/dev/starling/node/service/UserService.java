package dev.starling.node.service;

import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.store.disk.HomeFolder;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/** The service {@code starling up} under one service manager: its file, and the commands that register and remove it. */
public abstract sealed class UserService permits SystemdUnit, LaunchdAgent, ScheduledTask {
    /** The text that marks a file as Starling's own, which may be replaced and removed. */
    static final String MARK = "Written by 'starling service install'.";

    static final String LABEL = "dev.starling.up";

    final Map<String, String> environment;

    UserService(Map<String, String> environment) {
        this.environment = environment;
    }

    public static UserService of(Platform.ServiceManager manager, Map<String, String> environment) {
        return switch (manager) {
            case SYSTEMD -> new SystemdUnit(environment);
            case LAUNCHD -> new LaunchdAgent(environment);
            case WINDOWS -> new ScheduledTask(environment);
        };
    }

    /** Returns the place of the file, or throws with {@code STORAGE} if the user has no home folder. */
    public abstract Path file();

    /** Returns the text of the file, or throws with {@code BAD_ADDRESS} if the format cannot represent a value. */
    public abstract String content(ServiceDefinition service);

    /** Returns where the user finds the service's output. */
    public String describeLog() {
        return ServiceProcess.log(environment).toString();
    }

    Charset charset() {
        return StandardCharsets.UTF_8;
    }

    /** Returns whether the manager lets the process shut down in order. Otherwise the control socket has to stop it first. */
    boolean sendsSigterm() {
        return true;
    }

    /** Registers the file, ends the process of an earlier registration, and asks for a start. Success does not mean that the service runs. */
    abstract void start(ManagerCalls calls) throws IOException;

    /** Stops the service and removes its registration. */
    abstract void unregister(ManagerCalls calls) throws IOException;

    /** Returns whether the manager says that it would still run the service if the file were deleted. */
    abstract boolean isRegistered(ManagerCalls calls) throws IOException;

    Path home() {
        return HomeFolder.variable(environment, "HOME")
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.STORAGE,
                        "there is no folder for the service's file, because HOME is not set; set it"));
    }

    static String element(String name, String text) {
        return "<" + name + ">"
                + printable(text).replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;") + "</" + name + ">";
    }

    static String printable(String text) {
        if (text.chars().anyMatch(Character::isISOControl)) {
            throw unrepresentable(text, "a control character");
        }
        return text;
    }

    static PeerException unrepresentable(String text, String what) {
        return new PeerException(
                PeerException.Code.BAD_ADDRESS,
                "\"" + text + "\" cannot be written into the service's file, because it has " + what
                        + "; use another path");
    }
}
