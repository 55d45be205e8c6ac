package dev.starling.internal.host.spi;

import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** The conversion from a public interface to its internal one. */
final class Internals {
    private static volatile Map<Class<?>, Function<World, InternalWorld>> worldViews = Map.of();

    private Internals() {}

    static synchronized void register(Class<?> type, Function<World, InternalWorld> view) {
        Map<Class<?>, Function<World, InternalWorld>> views = new HashMap<>(worldViews);
        views.put(type, view);
        worldViews = views;
    }

    static InternalWorld viewOf(World world) {
        Function<World, InternalWorld> view = worldViews.get(world.getClass());
        return view == null ? cast(world, InternalWorld.class) : view.apply(world);
    }

    static <T> T cast(Object value, Class<T> type) {
        if (type.isInstance(value)) {
            return type.cast(value);
        }
        throw new PeerException(
                PeerException.Code.UNSUPPORTED,
                "cannot use a " + value.getClass().getName()
                        + ", because only Starling implements this interface; pass the object that Starling has returned");
    }
}
