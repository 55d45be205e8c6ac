/** This module is empty. It lets the JVM accept the {@code --add-modules} option that earlier releases needed (ADR 49). */
@SuppressWarnings("module") // The name is Netty's, and ends with a digit.
module io.netty.codec.quic.linux.aarch_64 {}
