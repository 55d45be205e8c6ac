package dev.starling.internal.sockets.socket;

/** Tests whether {@code --enable-native-access} covers a module. */
public final class NativeAccess {
    private NativeAccess() {}

    /**
     * Tests the module of a class. It uses reflection, because {@code Module.isNativeAccessEnabled} is a preview API in
     * Java 21.
     */
    public static boolean isEnabledFor(Class<?> type) {
        try {
            return (Boolean) Module.class.getMethod("isNativeAccessEnabled").invoke(type.getModule());
        } catch (ReflectiveOperationException missing) {
            throw new LinkageError("this JDK has no Module.isNativeAccessEnabled", missing);
        }
    }
}
