package dev.starling.lab.experiment;

import dev.starling.internal.host.platform.Renames;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Stores findings in a directory, one CSV file per claim, so that a lab run can be resumed and its data analysed
 * elsewhere.
 */
public final class LabStore {
    private static final String COLUMNS = "label,x,claimed,relation,within,missing,mean,sd,min,p50,p90,p99,max";
    private static final int NUMBERS_FROM = 4;

    private static final String TEMPORARY_GLOB = ".starling-????????-????-????-????-????????????.new";
    private static final int ATTEMPTS_MAX = 8;

    private final Path folder;
    private final Set<Path> cleaned = ConcurrentHashMap.newKeySet();

    /**
     * Creates a store.
     *
     * @param folder the directory, which is created on the first write
     */
    public LabStore(Path folder) {
        this.folder = folder;
    }

    /** Writes a finding, replacing an earlier one. */
    public void write(Finding finding) throws IOException {
        Files.createDirectories(folder);
        StringBuilder csv = new StringBuilder("# " + finding.claim().fingerprint() + "\n" + COLUMNS + "\n");
        for (int i = 0; i < finding.measured().size(); i++) {
            Claim.Point point = finding.claim().points().get(i);
            Summary.Spread spread = finding.measured().get(i);
            csv.append('"')
                    .append(point.label())
                    .append("\",")
                    .append(point.x())
                    .append(',')
                    .append(point.claimed());
            csv.append(',')
                    .append(point.relation().name().toLowerCase(Locale.ROOT))
                    .append(',')
                    .append(point.within());
            csv.append(',').append(spread.missing());
            for (double number : numbers(spread)) {
                csv.append(',').append(number);
            }
            csv.append('\n');
        }
        // The write is atomic, so an interrupted run leaves no partial file.
        keep(name(finding.claim()), csv.toString());
    }

    /** Atomically writes a text file into the directory, replacing an existing one. */
    public void keep(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        // Resolve a symbolic link so that it is not replaced.
        Path target = Files.exists(file) ? file.toRealPath() : file;
        removeLeftovers(Objects.requireNonNull(target.toAbsolutePath().getParent()));
        for (int attempt = 1; ; attempt++) {
            try {
                replace(target, text);
                return;
            } catch (NoSuchFileException e) {
                // Another run may have taken the temporary file for a leftover, which each run does only once.
                if (attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    /** Removes the temporary files of killed runs before the first write to a directory. */
    private void removeLeftovers(Path directory) {
        if (!cleaned.add(directory)) {
            return;
        }
        try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(directory, TEMPORARY_GLOB)) {
            for (Path leftover : leftovers) {
                Files.deleteIfExists(leftover);
            }
        } catch (IOException | DirectoryIteratorException notPermitted) {
            // A leftover blocks nothing, and the next run tries again.
        }
    }

    private static void replace(Path target, String text) throws IOException {
        Path next = target.resolveSibling(".starling-" + UUID.randomUUID() + ".new");
        try {
            // Without the sync, a power cut could leave an empty file under the final name.
            Files.writeString(next, text, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
            Renames.replace(next, target);
        } finally {
            Files.deleteIfExists(next);
        }
    }

    private Path file(Claim claim) {
        return folder.resolve(name(claim));
    }

    private static String name(Claim claim) {
        return claim.name() + ".csv";
    }

    private static double[] numbers(Summary.Spread spread) {
        return new double[] {
            spread.mean(), spread.sd(), spread.min(), spread.p50(), spread.p90(), spread.p99(), spread.max()
        };
    }

    /** Returns the stored finding for this claim, or empty if the file is missing, damaged or for other parameters. */
    public Optional<Finding> read(Claim claim) throws IOException {
        if (!Files.exists(file(claim))) {
            return Optional.empty();
        }
        List<String> lines = Files.readAllLines(file(claim));
        if (lines.size() != claim.points().size() + 2
                || !lines.getFirst().equals("# " + claim.fingerprint())
                || !lines.get(1).equals(COLUMNS)) {
            return Optional.empty();
        }
        List<Summary.Spread> measured = new ArrayList<>();
        try {
            for (int i = 0; i < claim.points().size(); i++) {
                measured.add(spread(claim.points().get(i), lines.get(i + 2)));
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
            return Optional.empty();
        }
        return Optional.of(new Finding(claim, List.copyOf(measured), claim.verdict(measured), 0));
    }

    private static Summary.Spread spread(Claim.Point point, String line) {
        String[] parts = line.substring(line.lastIndexOf('"') + 2).split(",");
        double[] n = new double[parts.length];
        for (int i = NUMBERS_FROM; i < parts.length; i++) {
            n[i] = Double.parseDouble(parts[i]);
        }
        int at = NUMBERS_FROM;
        return new Summary.Spread(
                point.number(),
                (int) n[at],
                n[at + 1],
                n[at + 2],
                n[at + 3],
                n[at + 4],
                n[at + 5],
                n[at + 6],
                n[at + 7]);
    }

    /** Writes the report of these findings: {@code report.html}, with embedded plots, and {@code claims.md}. */
    public void report(List<Finding> findings) throws IOException {
        Files.createDirectories(folder);
        keep("report.html", LabReport.html(findings));
        keep("claims.md", LabReport.markdown(findings));
    }
}
