package dev.starling.internal.host.platform;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The differences between Windows and Unix. */
final class Windows implements Platform {
    @Override
    public Location configFolder() {
        return new Location("APPDATA", "Starling");
    }

    @Override
    public Location dataFolder() {
        return new Location("LOCALAPPDATA", "Starling");
    }

    @Override
    public Location runtimeFolder() {
        return new Location("LOCALAPPDATA", "starling");
    }

    @Override
    public boolean reservesNames() {
        return true;
    }

    @Override
    public boolean openFilesBlockRenames() {
        return true;
    }

    @Override
    public boolean syncsReadOnlyDescriptors() {
        return false;
    }

    @Override
    public int socketPathBytesMax() {
        return 106;
    }

    /** The JDK only pretends to set that option unless this property turns its exclusive binds off, as the launchers do. */
    @Override
    public boolean reuseAddressSharesPorts() {
        return "false".equalsIgnoreCase(System.getProperty("sun.net.useExclusiveBind"));
    }

    @Override
    public Optional<String> resolverFile() {
        return Optional.empty();
    }

    @Override
    public boolean hasPosixDescriptors() {
        return false;
    }

    @Override
    public ServiceManager serviceManager() {
        return ServiceManager.WINDOWS;
    }

    @Override
    public String executable(String program) {
        return program + ".exe";
    }

    /** Only the download that includes Java has an executable. */
    @Override
    public String launcher() {
        return System.getProperty("jpackage.app-path") == null ? "starling.cmd" : "starling.exe";
    }

    @Override
    public List<CommandShell> shells() {
        return List.of(CommandShell.POWERSHELL, CommandShell.CMD);
    }

    @Override
    public boolean hasDesktop(Map<String, String> environment) {
        return !environment.containsKey("SSH_CONNECTION");
    }

    @Override
    public List<String> browserCommand(String url) {
        return List.of("rundll32", "url.dll,FileProtocolHandler", url);
    }

    @Override
    public String listSocketsCommand(boolean tcp) {
        return "netstat -ano";
    }

    @Override
    public String listAddressesCommand() {
        return "ipconfig";
    }

    /** No port needs privileges, but Hyper-V and WSL reserve ranges. */
    @Override
    public String deniedPortAdvice(int port) {
        return "another program has this port for itself, or Windows reserves it (see: netsh int ipv4 show"
                + " excludedportrange tcp); choose another port";
    }

    @Override
    public String deniedFolderAdvice(String folder, boolean exists) {
        return exists
                ? "give your account full control of it (Properties > Security)"
                : "have an administrator create it for you";
    }

    @Override
    public String openFilesAdvice() {
        return "end other programs that have many connections";
    }
}
