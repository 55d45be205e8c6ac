package dev.starling.programs.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.programs.jobs.JobSnapshot.Incident;
import dev.starling.internal.programs.jobs.JobSnapshot.IncidentKind;
import org.junit.jupiter.api.Test;

final class RecentIncidentsTest {
    private static Incident dispute(int unit) {
        return new Incident(IncidentKind.DISPUTED, unit, "");
    }

    @Test
    void many_disputes_displace_only_older_disputes() {
        RecentIncidents incidents = new RecentIncidents();
        Incident failure = new Incident(IncidentKind.GIVEN_UP, 13, "");
        Incident exclusion = new Incident(IncidentKind.CAUGHT, 14, "worker");
        incidents.add(failure);
        incidents.add(exclusion);
        for (int unit = 0; unit < 500; unit++) {
            incidents.add(dispute(unit));
        }
        assertThat(incidents.toList())
                .hasSize(100)
                .startsWith(failure, exclusion, dispute(402))
                .endsWith(dispute(499));
    }
}
