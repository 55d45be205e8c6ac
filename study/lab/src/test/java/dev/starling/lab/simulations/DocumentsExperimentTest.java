package dev.starling.lab.simulations;

import static dev.starling.lab.simulations.Simulations.experiment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DocumentsExperimentTest {
    @Test
    @Tag("slow")
    void all_end_equal_after_loss_crashes_and_a_partition_and_no_word_is_missing() {
        Experiment documents = experiment("documents --peers 16 --edits 120 --loss 0.02 --crashing 0.25");
        Outcome run = documents.run(1);
        assertThat(documents.isCorrect(run)).as("%s", run).isTrue();
        assertThat(run.number("crashed")).isEqualTo(4);
        assertThat(run.number("edits")).isEqualTo(120);
        assertThat(run.number("editors")).isEqualTo(16);
        assertThat(run.number("togetherSeconds")).isLessThan(60);
    }
}
