package dev.starling.lab.experiment;

/** The frame and the style of the laboratory's reports, each of which is one self-contained page. */
public final class Html {
    private static final String STYLE = """
            :root{color-scheme:light dark}body{font:16px/1.5 system-ui,sans-serif;max-width:60rem;margin:2rem auto;padding:0 1rem}
            h1,h2,h3{line-height:1.25}h2{margin-top:3rem;border-bottom:2px solid #8888}h3{margin:2.5rem 0 .5rem}
            table{border-collapse:collapse;font-size:.9rem}.scroll{overflow-x:auto}.summary{width:100%}.summary td+td{width:22%}
            td,th{border-bottom:1px solid #8886;padding:.2rem .6rem;text-align:left;vertical-align:top}.summary th{padding-top:1rem}
            .n{text-align:right;white-space:nowrap;font-variant-numeric:tabular-nums}img{max-width:100%}
            dl{display:grid;grid-template-columns:fit-content(30%) minmax(0,1fr);gap:.15rem 1rem}dt{font-weight:600}dd{margin:0}
            .symbols{padding:.6rem 1rem;background:#8882;font-size:.9rem}
            .holds{color:light-dark(#06642b,#6fd08c)}.not{color:light-dark(#9b1c1c,#ff8a8a)}
            """;

    private Html() {}

    public static String page(String title, CharSequence body) {
        return """
                <!DOCTYPE html>
                <html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">
                <title>%1$s</title><style>
                %2$s</style></head><body>
                <h1>%1$s</h1>
                %3$s</body></html>
                """.formatted(escaped(title), STYLE, body);
    }

    /** Returns a verdict in the colour of success or of failure. */
    public static String verdict(boolean holds, String text) {
        return "<b class=" + (holds ? "holds" : "not") + ">" + escaped(text) + "</b>";
    }

    public static String escaped(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
