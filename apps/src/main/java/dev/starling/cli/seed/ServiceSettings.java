package dev.starling.cli.seed;

import dev.starling.admission.ServicePolicy;
import dev.starling.cli.operations.LogFormat;
import dev.starling.cli.operations.LogLevel;
import dev.starling.relay.RelayLimits;
import dev.starling.transfer.TransitRelay;
import dev.starling.turn.TurnLimits;
import dev.starling.wormhole.mailbox.MailboxLimits;
import java.util.Optional;

/** The validated settings that a seed can change while it runs. Those of a disabled service are empty. */
record ServiceSettings(
        LogLevel logLevel,
        LogFormat logFormat,
        Optional<Relay> relay,
        Optional<Mailbox> mailbox,
        Optional<TransitRelay.Settings> transit,
        Optional<Turn> turn) {
    record Relay(RelayLimits limits, ServicePolicy policy) {}

    record Mailbox(MailboxLimits limits, int connections, ServicePolicy policy) {}

    record Turn(TurnLimits limits, ServicePolicy policy) {}
}
