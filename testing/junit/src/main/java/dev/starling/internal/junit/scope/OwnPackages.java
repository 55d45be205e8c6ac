package dev.starling.internal.junit.scope;

/**
 * The packages of Starling that the agent treats like an application's, so that Starling's own tests can switch tasks inside them. An
 * internal system property lists their prefixes. This class is used while others are being loaded, so it has no lambda expressions.
 */
public final class OwnPackages {
    private static final String LIST = System.getProperty("dev.starling.junit.own-packages", "");
    private static final String[] PREFIXES = LIST.isEmpty() ? new String[0] : LIST.split(",", -1);

    private OwnPackages() {}

    /** Takes a class's binary or internal name. */
    public static boolean contain(String className) {
        for (String prefix : PREFIXES) {
            if (className.replace('/', '.').startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }
}
