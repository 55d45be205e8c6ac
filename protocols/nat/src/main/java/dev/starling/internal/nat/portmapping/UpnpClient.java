package dev.starling.internal.nat.portmapping;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.nat.portmapping.UpnpMessages.ControlService;
import dev.starling.internal.nat.portmapping.UpnpMessages.RouterUrl;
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
 *
 * <p>It tolerates the faults of real routers. If a limited lease is rejected with error 725 or 402, it requests a permanent one. After error
 * 718, 729 or 501, it tries the next port, five in total. It ignores blank lines before the XML and bytes after it, and examines up to eight
 * descriptions, because other devices may respond first.
 */
final class UpnpClient implements MappingProtocol {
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
    private @Nullable ControlService control;
    private @Nullable IpAddress external;
    /**
     * The locations that responded to the current search. A router may consist of several devices, of which one maps
     * ports.
     */
    private final Set<String> locations = new HashSet<>();
    /** The reason why the last of those devices was unusable. */
    private String rejection = "";

    private MappingStep.@Nullable Request describing;
    private boolean permanent;
    private boolean stateLost;

    UpnpClient(IpAddress router, IpAddress self, int leaseSeconds) {
        this.router = router;
        this.self = self;
        this.leaseSeconds = leaseSeconds;
    }

    @Override
    public String name() {
        return "upnp";
    }

    @Override
    public MappingStep probe() {
        locations.clear();
        rejection = "";
        return search();
    }

    /** Searches again, because the responses of other devices were dropped while this one was examined. */
    private MappingStep reject(String reason) {
        rejection = reason;
        return locations.size() < DEVICES_MAX ? search() : new MappingStep.Refused(reason);
    }

    @Override
    public MappingStep onNoResponse(MappingStep.Request request, String reason) {
        if (request.equals(describing)) {
            return reject(reason);
        }
        return new MappingStep.Refused(request.http() || rejection.isEmpty() ? reason : rejection);
    }

    private MappingStep search() {
        byte[] payload = UpnpMessages.search(router, UpnpMessages.TARGETS.getFirst());
        return new MappingStep.Request(false, UpnpMessages.SEARCH_PORT, payload, (data, nowNs) -> {
            Optional<HttpAnswer> response = HttpAnswer.of(data).filter(found -> found.status() == 200);
            if (response.isEmpty()) {
                return null;
            }
            String location = response.get().head().first("Location");
            if (!locations.add(location)) {
                return null;
            }
            return UpnpMessages.parseUrl(location)
                    .map(this::describe)
                    .orElseGet(() -> reject("the device description is not on the router: " + shortened(location)));
        });
    }

    private static String shortened(String text) {
        return text.length() > 80 ? text.substring(0, 80) + "…" : text;
    }

    private MappingStep describe(RouterUrl url) {
        describing = new MappingStep.Request(true, url.port(), UpnpMessages.get(router, url), (data, nowNs) -> {
            List<ControlService> all = HttpAnswer.of(data)
                    .filter(response -> response.status() == 200)
                    .map(response -> UpnpMessages.controls(response.body(), url, router))
                    .orElseGet(List::of);
            return all.isEmpty()
                    ? reject("the device description lists no port mapping service")
                    : choose(all, Optional.empty());
        });
        return describing;
    }

    /**
     * Selects the first service with a public address, or else the first with any. A DSL router lists one service for each type of connection,
     * and those for television or telephony have private addresses.
     */
    private MappingStep choose(List<ControlService> left, Optional<ControlService> withPrivateAddress) {
        ControlService candidate = left.getFirst();
        List<ControlService> others = left.subList(1, left.size());
        control = candidate;
        if (others.isEmpty() && withPrivateAddress.isEmpty()) {
            return new MappingStep.Done();
        }
        Function<Optional<IpAddress>, MappingStep> next = ip -> {
            if (ip.filter(address -> !address.isPrivate()).isPresent()) {
                return new MappingStep.Done();
            }
            Optional<ControlService> fallback = withPrivateAddress.or(() -> ip.map(any -> candidate));
            if (!others.isEmpty()) {
                return choose(others, fallback);
            }
            control = fallback.orElse(candidate);
            return new MappingStep.Done();
        };
        return invoke(
                "GetExternalIPAddress",
                Map.of(),
                fields -> next.apply(ip(fields.getOrDefault("NewExternalIPAddress", ""))),
                code -> next.apply(Optional.empty()));
    }

    /** Invokes a SOAP action, and continues with either its output arguments or its error code. */
    private MappingStep invoke(
            String action,
            Map<String, String> arguments,
            Function<Map<String, String>, MappingStep> done,
            Function<Integer, MappingStep> failed) {
        ControlService at = control;
        if (at == null) {
            return new MappingStep.Refused("no gateway device has been found");
        }
        byte[] payload = UpnpMessages.soapRequest(router, at, action, arguments);
        return new MappingStep.Request(true, at.routerUrl().port(), payload, (data, nowNs) -> {
            Optional<HttpAnswer> response = HttpAnswer.of(data);
            Map<String, String> fields = new LinkedHashMap<>();
            response.flatMap(whole -> XmlFields.of(whole.body()))
                    .orElseGet(List::of)
                    .forEach(fields::putAll);
            return response.filter(whole -> whole.status() == 200).isPresent()
                    ? done.apply(fields)
                    : failed.apply(code(fields.getOrDefault("errorCode", "")));
        });
    }

    private static int code(String digits) {
        return digits.matches("[0-9]{1,4}") ? Integer.parseInt(digits) : 0;
    }

    private static MappingStep refused(int code) {
        return new MappingStep.Refused(
                switch (code) {
                    case 0 -> "the router sent an invalid response";
                    case 606 -> "the router is configured to refuse port mappings";
                    case CONFLICT -> "all requested ports are already in use";
                    default -> "error " + code;
                });
    }

    private MappingStep address(Function<IpAddress, MappingStep> then) {
        return invoke(
                "GetExternalIPAddress",
                Map.of(),
                fields -> {
                    Optional<IpAddress> ip = ip(fields.getOrDefault("NewExternalIPAddress", ""));
                    stateLost |= ip.isPresent() && external != null && !ip.get().equals(external);
                    external = ip.orElse(external);
                    return ip.map(then).orElseGet(() -> new MappingStep.Refused(NO_PUBLIC_ADDRESS));
                },
                UpnpClient::refused);
    }

    private static Optional<IpAddress> ip(String text) {
        try {
            return Optional.of(IpAddress.parse(text)).filter(ip -> ip.v4() && !ip.isWildcard());
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }

    @Override
    public MappingStep poll() {
        return address(ip -> new MappingStep.Done());
    }

    @Override
    public MappingStep createMapping(MappingRequest wanted) {
        return address(ip -> map(wanted, ip, wanted.externalPort(), PORTS_TRIED));
    }

    private MappingStep map(MappingRequest wanted, IpAddress ip, int externalPort, int tries) {
        Map<String, String> arguments = mappingKey(wanted, externalPort);
        arguments.put("NewInternalPort", String.valueOf(wanted.localPort().port()));
        arguments.put("NewInternalClient", self.toString());
        arguments.put("NewEnabled", "1");
        arguments.put(
                "NewPortMappingDescription", "Starling " + wanted.localPort().port());
        arguments.put("NewLeaseDuration", String.valueOf(permanent ? 0 : leaseSeconds));
        return invoke(
                "AddPortMapping",
                arguments,
                fields -> new MappingStep.Granted(new Endpoint(ip, externalPort), leaseSeconds),
                code -> {
                    // Some routers reject a finite lease with error 402, and report a port conflict as error 501.
                    if ((code == ONLY_PERMANENT || code == INVALID_ARGUMENTS) && !permanent) {
                        permanent = true;
                        return map(wanted, ip, externalPort, tries);
                    }
                    boolean taken = code == CONFLICT || code == ACTION_FAILED || code == CONFLICT_WITH_OTHER_MECHANISM;
                    return taken && tries > 1
                            ? map(wanted, ip, externalPort < 65_535 ? externalPort + 1 : LOWEST_PORT, tries - 1)
                            : refused(code);
                });
    }

    private static Map<String, String> mappingKey(MappingRequest wanted, int externalPort) {
        Map<String, String> arguments = new LinkedHashMap<>();
        arguments.put("NewRemoteHost", "");
        arguments.put("NewExternalPort", String.valueOf(externalPort));
        arguments.put("NewProtocol", wanted.localPort().kind().name().toUpperCase(Locale.ROOT));
        return arguments;
    }

    @Override
    public MappingStep deleteMapping(MappingRequest wanted) {
        return invoke(
                "DeletePortMapping",
                mappingKey(wanted, wanted.externalPort()),
                fields -> new MappingStep.Done(),
                code -> code == NO_SUCH_MAPPING ? new MappingStep.Done() : refused(code));
    }

    @Override
    public boolean takeStateLost() {
        boolean was = stateLost;
        stateLost = false;
        return was;
    }
}
