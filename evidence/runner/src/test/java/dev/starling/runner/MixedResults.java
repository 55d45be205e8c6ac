package dev.starling.runner;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** A fixture with each kind of result, which only {@link TestRunTest} runs. */
class MixedResults {
    @Test
    void passes() {}

    @RepeatedTest(3)
    @Tag("more")
    void passes_three_times() {}

    @Test
    void fails() {
        Assertions.fail("the planted failure");
    }

    @Test
    void aborts() {
        Assumptions.abort("a program is missing");
    }

    @Test
    @EnabledIfSystemProperty(named = "never.set", matches = ".*")
    void is_disabled() {}

    @Nested
    class Inner {
        @Test
        void nested() {}

        @AfterAll
        static void failToCleanUp() {
            throw new IllegalStateException();
        }
    }
}
