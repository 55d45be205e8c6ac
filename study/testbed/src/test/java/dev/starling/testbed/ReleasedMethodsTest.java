package dev.starling.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testbed.lab.Claim;
import dev.starling.testbed.lab.Finding;
import dev.starling.testbed.lab.Laboratory;
import org.junit.jupiter.api.Test;

/** The build of the lab module adds this method to a class file, so no compiler notices if it is missing. */
class ReleasedMethodsTest {
    @Test
    void a_caller_that_was_compiled_against_the_first_release_still_links() throws NoSuchMethodException {
        assertThat(Laboratory.class
                        .getMethod("run", Claim.class, int.class, Progress.class)
                        .getReturnType())
                .isEqualTo(Finding.class);
    }
}
