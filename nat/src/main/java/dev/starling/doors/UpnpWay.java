package dev.starling.doors;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.doors.GatewayText.Control;
import dev.starling.doors.GatewayText.Place;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The UPnP Internet Gateway Device client. It performs an SSDP search, fetches the device description and then invokes
 * SOAP actions.
 */
final class UpnpWay implements Way {
    private static final int INVALID_ARGUMENTS = 402;
    private static final int ACTION_FAILED = 501;
    private static final int CONFLICT_WITH_OTHER_MECHANISM = 729;
    private static final int DEVICES_MAX = 8;
    private static final int CONFLICT = 718;
    private static final int ONLY_PERMANENT = 725;
    private static final int NO_SUCH_MAPPING = 714;
    private static final int PORTS_TRIED = 5;
    private static final int LOWEST_PORT = 1024;

    private final IpAddress router;
    private final IpAddress self;
    private final int leaseSeconds;
    private @Nullable Control control;
    private @Nullable IpAddress outer;
    /**
     * The locations that responded to the current search. A router may consist of several devices, of which one maps
     * ports.
     */
    private final Set<String> locations = new HashSet<>();
    /** The reason why the last of those devices was unusable. */
    private String rejection = "";

    private Step.@Nullable Ask describing;
    private boolean permanent;
    private boolean forgotten;

    UpnpWay(IpAddress router, IpAddress self, int leaseSeconds) {
        this.router = router;
        this.self = self;
        this.leaseSeconds = leaseSeconds;
    }

    @Override
    public String name() {
        return "upnp";
    }

    @Override
    public Step greet() {
        locations.clear();
        rejection = "";
        return search();
    }

    /** Searches again, because the responses of other devices were dropped while this one was examined. */
    private Step reject(String reason) {
        rejection = reason;
        return locations.size() < DEVICES_MAX ? search() : new Step.Refused(reason);
    }

    @Override
    public Step unanswered(Step.Ask ask, String reason) {
        if (ask.equals(describing)) {
            return reject(reason);
        }
        return new Step.Refused(ask.call() || rejection.isEmpty() ? reason : rejection);
    }

    private Step search() {
        byte[] question = GatewayText.search(router, GatewayText.TARGETS.getFirst());
        return new Step.Ask(false, GatewayText.SEARCH_PORT, question, (data, nowNs) -> {
            Optional<HttpAnswer> answer = HttpAnswer.of(data).filter(found -> found.status() == 200);
            if (answer.isEmpty()) {
                return null;
            }
            String location = answer.get().headers().getOrDefault("location", "");
            if (!locations.add(location)) {
                return null;
            }
            return GatewayText.place(location, router)
                    .map(this::describe)
                    .orElseGet(() -> reject("the device description is not on the router: " + shortened(location)));
        });
    }

    private static String shortened(String text) {
        return text.length() > 80 ? text.substring(0, 80) + "…" : text;
    }

    private Step describe(Place place) {
        describing = new Step.Ask(true, place.port(), GatewayText.get(router, place), (data, nowNs) -> {
            List<Control> all = HttpAnswer.of(data)
                    .filter(answer -> answer.status() == 200)
                    .map(answer -> GatewayText.controls(answer.body(), place, router))
                    .orElseGet(List::of);
            return all.isEmpty() ? reject("the device description lists no port mapping service") : choose(all);
        });
        return describing;
    }

    /** Selects the service that has an external address. A DSL router lists one service for each type of connection. */
    private Step choose(List<Control> left) {
        control = left.getFirst();
        List<Control> others = left.subList(1, left.size());
        if (others.isEmpty()) {
            return new Step.Done();
        }
        return call(
                "GetExternalIPAddress",
                Map.of(),
                fields -> ip(fields.getOrDefault("NewExternalIPAddress", "")).isPresent()
                        ? new Step.Done()
                        : choose(others),
                code -> choose(others));
    }

    /** Invokes a SOAP action, and continues with either its output arguments or its error code. */
    private Step call(
            String action,
            Map<String, String> arguments,
            Function<Map<String, String>, Step> done,
            Function<Integer, Step> failed) {
        Control at = control;
        if (at == null) {
            return new Step.Refused("no gateway device has been found");
        }
        byte[] question = GatewayText.call(router, at, action, arguments);
        return new Step.Ask(true, at.place().port(), question, (data, nowNs) -> {
            Optional<HttpAnswer> answer = HttpAnswer.of(data);
            Map<String, String> fields = new LinkedHashMap<>();
            answer.flatMap(whole -> XmlFields.of(whole.body()))
                    .orElseGet(List::of)
                    .forEach(fields::putAll);
            return answer.filter(whole -> whole.status() == 200).isPresent()
                    ? done.apply(fields)
                    : failed.apply(code(fields.getOrDefault("errorCode", "")));
        });
    }

    private static int code(String digits) {
        return digits.matches("[0-9]{1,4}") ? Integer.parseInt(digits) : 0;
    }

    private static Step refused(int code) {
        return new Step.Refused(
                switch (code) {
                    case 0 -> "the router sent an invalid response";
                    case 606 -> "the router is configured to refuse port mappings";
                    case CONFLICT -> "all requested ports are already in use";
                    default -> "error " + code;
                });
    }

    private Step address(Function<IpAddress, Step> then) {
        return call(
                "GetExternalIPAddress",
                Map.of(),
                fields -> {
                    Optional<IpAddress> ip = ip(fields.getOrDefault("NewExternalIPAddress", ""));
                    forgotten |= ip.isPresent() && outer != null && !ip.get().equals(outer);
                    outer = ip.orElse(outer);
                    return ip.map(then).orElseGet(() -> new Step.Refused("the router has no external address"));
                },
                UpnpWay::refused);
    }

    private static Optional<IpAddress> ip(String text) {
        try {
            return Optional.of(IpAddress.parse(text)).filter(ip -> ip.v4() && !ip.isAny());
        } catch (IllegalArgumentException none) {
            return Optional.empty();
        }
    }

    @Override
    public Step look() {
        return address(ip -> new Step.Done());
    }

    @Override
    public Step open(Wish wish) {
        return address(ip -> map(wish, ip, wish.outerPort(), PORTS_TRIED));
    }

    private Step map(Wish wish, IpAddress ip, int outerPort, int tries) {
        Map<String, String> arguments = named(wish, outerPort);
        arguments.put("NewInternalPort", String.valueOf(wish.door().port()));
        arguments.put("NewInternalClient", self.toString());
        arguments.put("NewEnabled", "1");
        arguments.put("NewPortMappingDescription", "Starling " + wish.door().port());
        arguments.put("NewLeaseDuration", String.valueOf(permanent ? 0 : leaseSeconds));
        return call(
                "AddPortMapping",
                arguments,
                fields -> new Step.Granted(new Endpoint(ip, outerPort), leaseSeconds),
                code -> {
                    // Some routers reject a finite lease with error 402, and report a port conflict as error 501.
                    if ((code == ONLY_PERMANENT || code == INVALID_ARGUMENTS) && !permanent) {
                        permanent = true;
                        return map(wish, ip, outerPort, tries);
                    }
                    boolean taken = code == CONFLICT || code == ACTION_FAILED || code == CONFLICT_WITH_OTHER_MECHANISM;
                    return taken && tries > 1
                            ? map(wish, ip, outerPort < 65_535 ? outerPort + 1 : LOWEST_PORT, tries - 1)
                            : refused(code);
                });
    }

    private static Map<String, String> named(Wish wish, int outerPort) {
        Map<String, String> arguments = new LinkedHashMap<>();
        arguments.put("NewRemoteHost", "");
        arguments.put("NewExternalPort", String.valueOf(outerPort));
        arguments.put("NewProtocol", wish.door().kind().name().toUpperCase(Locale.ROOT));
        return arguments;
    }

    @Override
    public Step shut(Wish wish) {
        return call(
                "DeletePortMapping",
                named(wish, wish.outerPort()),
                fields -> new Step.Done(),
                code -> code == NO_SUCH_MAPPING ? new Step.Done() : refused(code));
    }

    @Override
    public boolean forgotten() {
        boolean was = forgotten;
        forgotten = false;
        return was;
    }
}
