package dev.starling.study.testbed;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.FractionConverter;
import dev.starling.cli.frame.Range;
import dev.starling.cli.frame.Shell;
import dev.starling.internal.core.util.Excerpt;
import dev.starling.internal.core.util.Ports;
import dev.starling.internal.host.http.UrlText;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.testbed.trace.JsonLinesExporter;
import dev.starling.testbed.trace.OtlpExporter;
import dev.starling.testbed.trace.SpanSink;
import dev.starling.testbed.trace.ZipkinExporter;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that export a testbed's trace spans. */
final class TraceOptions {
    /** A token, as RFC 9110 §5.6.2 defines it. */
    private static final Pattern HEADER_NAME = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+");

    @Option(
            names = "--trace",
            paramLabel = "FILE",
            description = "Write every tracing span (a timed step, such as one"
                    + " hop of a message) to this file as one line of JSON.")
    private @Nullable Path file;

    @Option(
            names = "--otlp",
            paramLabel = "URL",
            description = "Send every tracing span to this OpenTelemetry collector,"
                    + " by OTLP over HTTP, such as http://127.0.0.1:4318."
                    + " Extra headers are read from OTEL_EXPORTER_OTLP_HEADERS.")
    private @Nullable String otlp;

    @Option(
            names = "--zipkin",
            paramLabel = "URL",
            description = "Send every tracing span to this Zipkin server, such as http://127.0.0.1:9411.")
    private @Nullable String zipkin;

    @Range(min = 0, max = 1)
    @Option(
            names = "--trace-rate",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Fraction of the operations, such as pings and messages,"
                    + " to trace, from 0 to 1. Default: ${DEFAULT-VALUE}.")
    private double rate = 1;

    private @Nullable DeferredFile opened;

    TraceOptions() {}

    /**
     * Opens the selected exporters.
     *
     * @throws CommandFailed if the file cannot be written
     */
    List<SpanSink> open(Shell shell) {
        Map<String, String> headers = otlp == null ? Map.of() : headers(shell.variable("OTEL_EXPORTER_OTLP_HEADERS"));
        List<SpanSink> sinks = new ArrayList<>();
        if (file != null) {
            try {
                opened = new DeferredFile(file);
                sinks.add(new JsonLinesExporter(opened.writer()));
            } catch (IOException e) {
                throw new CommandFailed("cannot write " + file + ": " + FileProblems.text(e));
            }
        }
        if (otlp != null) {
            sinks.add(new OtlpExporter(URI.create(otlp), headers));
        }
        if (zipkin != null) {
            sinks.add(new ZipkinExporter(URI.create(zipkin)));
        }
        return sinks;
    }

    /** Discards the spans of an earlier run once this one has started, because it may write none. */
    void beginFile() {
        try {
            if (opened != null) {
                opened.begin();
            }
        } catch (IOException e) {
            throw new CommandFailed("cannot write " + file + ": " + FileProblems.text(e));
        }
    }

    boolean sendsToServers() {
        return otlp != null || zipkin != null;
    }

    double rate() {
        return rate;
    }

    /** Stops writing to the trace file for later runs, and returns its path. */
    Optional<Path> endFile() {
        Optional<Path> last = Optional.ofNullable(file);
        file = null;
        opened = null;
        return last;
    }

    /** Parses {@code key=value,other=value} with percent-encoding, as OpenTelemetry's exporters do. */
    private static Map<String, String> headers(String variable) {
        Map<String, String> headers = new TreeMap<>();
        for (String pair : variable.split(",")) {
            int equals = pair.indexOf('=');
            String key = pair.substring(0, Math.max(equals, 0)).strip();
            // In "Authorization: Basic YQ==", the text before the equals sign is a secret, which no message may quote.
            if (HEADER_NAME.matcher(key).matches()) {
                headers.put(key, decode(key, pair.substring(equals + 1).strip()));
            } else if (!pair.isBlank()) {
                throw new CommandFailed(
                        "OTEL_EXPORTER_OTLP_HEADERS must have the form key=value,key=value; a part of it has no equals sign after a valid header name");
            }
        }
        return headers;
    }

    private static String decode(String key, String value) {
        try {
            return URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException malformed) {
            throw new CommandFailed("in OTEL_EXPORTER_OTLP_HEADERS, the value of " + Excerpt.quote(key)
                    + " has a percent sign without two hexadecimal digits; write that sign as %25");
        }
    }

    /** Validates the options before anything is opened. */
    void check(CliCommand command, @Nullable Path record) {
        if (file != null && file.equals(record)) {
            throw command.usage("--trace and --record name the same file, " + file + "; give them different files");
        }
        check(command, "--otlp", otlp);
        check(command, "--zipkin", zipkin);
    }

    private static void check(CliCommand command, String option, @Nullable String url) {
        if (url != null && !isHttpUrl(url)) {
            throw command.usage(option + " takes an http or https URL with a host and a port from 1 to " + Ports.MAX
                    + ", not " + Excerpt.quote(UrlText.redactQuery(url)));
        }
    }

    private static boolean isHttpUrl(String text) {
        try {
            URI url = new URI(text);
            return List.of("http", "https").contains(String.valueOf(url.getScheme()))
                    && url.getHost() != null
                    && url.getPort() != 0
                    && url.getPort() <= Ports.MAX;
        } catch (URISyntaxException malformed) {
            return false;
        }
    }
}
