package dev.starling.internal.sockets.tcp;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.linktesting.LoopContract;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;

/** The contract of loops, on threads. */
@Tag("system")
final class SocketLoopTest extends LoopContract {
    private final Ground ground = new Ground(LinkOptions.DEFAULT);

    @Override
    protected LinkDriver newDriver() {
        return ground.links();
    }

    @Override
    protected Multiaddr anyPort(LinkDriver driver) {
        return Multiaddr.parse("/ip4/127.0.0.1/tcp/0");
    }

    @Override
    protected boolean until(BooleanSupplier condition) {
        return Ground.until(condition);
    }

    @Override
    protected void closeWorld() {
        ground.close();
    }
}
