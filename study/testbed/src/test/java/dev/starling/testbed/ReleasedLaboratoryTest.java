package dev.starling.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testbed.lab.Catalogue;
import dev.starling.testbed.lab.Claim;
import dev.starling.testbed.lab.Finding;
import dev.starling.testbed.lab.Laboratory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The laboratory was a part of the testbed, and programs that were compiled then still run. */
class ReleasedLaboratoryTest {
    @Test
    void a_program_that_hands_it_a_progress_of_the_testbed_finds_the_method() throws Exception {
        Claim claim = Catalogue.find("flood-count").orElseThrow();
        List<String> told = new ArrayList<>();
        Progress progress = (step, done, of) -> told.add(step);
        Object finding = Laboratory.class
                .getMethod("run", Claim.class, int.class, Progress.class)
                .invoke(null, claim, 1, progress);
        assertThat(finding).isInstanceOf(Finding.class);
        assertThat(told).contains("flood-count");
    }
}
