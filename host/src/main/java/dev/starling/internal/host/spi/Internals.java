package dev.starling.internal.host.spi;

import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.util.function.Function;

/** The conversion from a public interface to its internal one. */
final class Internals {
    private static final ClassValue<WorldView> WORLD_VIEWS = new ClassValue<>() {
        @Override
        protected WorldView computeValue(Class<?> type) {
            return new WorldView();
        }
    };

    /**
     * A world's class registers its view while it is initialized, which happens before any use of an instance. The field thus needs no
     * synchronization, and must have none, because the simulation agent gets the view within its hooks for synchronization.
     */
    private static final class WorldView {
        Function<World, InternalWorld> function = world -> cast(world, InternalWorld.class);
    }

    private Internals() {}

    static void register(Class<?> type, Function<World, InternalWorld> view) {
        WORLD_VIEWS.get(type).function = view;
    }

    static InternalWorld viewOf(World world) {
        return WORLD_VIEWS.get(world.getClass()).function.apply(world);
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
