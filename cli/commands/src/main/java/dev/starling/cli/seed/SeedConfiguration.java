package dev.starling.cli.seed;

import dev.starling.internal.seed.PortOptionNames;
import dev.starling.seed.SeedOptions;
import dev.starling.seed.SeedService;
import java.util.function.Consumer;

/** The seed command's callback for {@code Seed.start}, which also names the option for each port. */
record SeedConfiguration(Consumer<SeedOptions> configure) implements Consumer<SeedOptions>, PortOptionNames {
    @Override
    public void accept(SeedOptions options) {
        configure.accept(options);
    }

    @Override
    public String portOption(String service) {
        return switch (SeedService.valueOf(service)) {
            case RELAY, DHT -> "--listen";
            case QUIC -> "--relay-quic";
            case WEBRTC -> "--relay-webrtc";
            case STUN, TURN -> "--stun-listen HOST:PORT";
            case MAILBOX -> "--mailbox PORT";
            case TRANSIT -> "--transit PORT";
        };
    }
}
