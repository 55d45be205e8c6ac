package dev.starling.lab.experiment;

/** Prints all claims in Markdown, grouped by subject. docs/build-site inserts them into the site. */
final class ClaimReference {
    private ClaimReference() {}

    public static void main(String[] arguments) {
        System.out.print(markdown());
    }

    static String markdown() {
        StringBuilder text = new StringBuilder();
        Catalogue.CLAIMS.stream()
                .map(claim -> Catalogue.subjectOf(claim.name()))
                .distinct()
                .forEach(subject -> {
                    text.append("\n### " + subject.title() + "\n\n");
                    subject.symbols().forEach(symbol -> text.append(item(symbol.name(), symbol.meaning())));
                    subject.claims().forEach(claim -> text.append(section(claim)));
                });
        return text.toString();
    }

    private static String section(Claim claim) {
        return "\n#### `" + claim.name() + "`\n\n" + claim.says() + ".\n\n"
                + item("Source", claim.source())
                + item("Prediction", claim.form())
                + item("Setting", claim.setting())
                + item("Tolerance", claim.tolerance())
                + (claim.note() == null ? "" : item("Explanation", claim.note()));
    }

    private static String item(String term, String text) {
        return "- **" + term + "**: " + text + "\n";
    }
}
