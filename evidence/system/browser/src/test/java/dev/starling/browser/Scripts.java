package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.PlaywrightException;
import dev.starling.testing.Eventually;

/** Evaluates JavaScript in a page. A script is the body of an async arrow function: an expression, or statements in braces. */
final class Scripts {
    private Scripts() {}

    static Object js(Page page, String script) {
        return js(page, script, null);
    }

    /** Evaluates a script that has the argument in the variable {@code arg}. */
    static Object js(Page page, String script, Object argument) {
        return page.evaluate("async arg => " + script, argument);
    }

    /** Waits until an expression is truthy. */
    static void await(Page page, String expression) {
        awaitValue(page, "Boolean(" + expression + ")", true);
    }

    static void awaitValue(Page page, String script, Object expected) {
        eventually(() -> assertThat(js(page, script)).as("%s", script).isEqualTo(expected));
    }

    /** Repeats assertions until they pass. A script that throws is also repeated, because its page may still be loading. */
    static void eventually(Runnable assertions) {
        Eventually.passes(Environment.TIMEOUT, () -> {
            try {
                assertions.run();
            } catch (PlaywrightException e) {
                throw new AssertionError(e);
            }
        });
    }
}
