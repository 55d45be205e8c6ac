package dev.starling.testbed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DocumentsExperimentTest {
    @Test
    @Tag("slow")
    void all_end_equal_after_loss_crashes_and_a_partition_and_no_word_is_missing() {
        DocumentsExperiment.Settings settings = new DocumentsExperiment.Settings(16, 120, 0.02, 0.25, 20);
        DocumentsExperiment.Run run = DocumentsExperiment.run(settings, 1, Progress.NONE);
        assertThat(run.isRight()).as("%s", run).isTrue();
        assertThat(run.crashed()).isEqualTo(4);
        assertThat(run.edits()).isEqualTo(120);
        assertThat(run.editors()).isEqualTo(16);
        assertThat(run.togetherSeconds()).isLessThan(60);
    }

    @Test
    void settings_that_make_no_sense_are_refused() {
        assertThatIllegalArgumentException().isThrownBy(() -> new DocumentsExperiment.Settings(1, 1, 0, 0, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> new DocumentsExperiment.Settings(9, 1, 0.5, 0, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> new DocumentsExperiment.Settings(9, 1, 0, 0, 55));
    }
}
