package dev.starling.browser;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.microsoft.playwright.Page;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/** axe-core, asked what of a page keeps people out. */
final class Axe {
    private static final int RULES_MIN = 10;

    private static final String FINDINGS = """
            async ([least, more]) => {
              const { violations, passes } = await axe.run({ rules: Object.fromEntries(more.map(rule => [rule, { enabled: true }])) });
              if (passes.length < least) {
                throw new Error(`only ${passes.length} rules found anything to look at`);
              }
              return violations.map(each => `${each.impact} ${each.id}: ${each.nodes.map(node => node.target.join(' ')).slice(0, 4).join(', ')}`);
            }""";

    private Axe() {}

    private static String script() {
        try (InputStream script = Axe.class.getResourceAsStream("/axe.min.js")) {
            return new String(script.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the violations of the default rules and of {@code moreRules}, each prefixed with {@code where}. */
    static List<String> findings(Page page, String where, String... moreRules) {
        if (!(boolean) page.evaluate("() => !!window.axe")) {
            page.evaluate(script() + "; 0");
        }
        return ((List<?>) page.evaluate(FINDINGS, List.of(RULES_MIN, List.of(moreRules))))
                .stream().map(each -> where + ": " + each).toList();
    }
}
