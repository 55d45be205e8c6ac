package dev.starling.programs.jobs;

import dev.starling.internal.programs.jobs.JobSnapshot.Incident;
import dev.starling.internal.programs.jobs.JobSnapshot.IncidentKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The recent incidents of a job. When the list is full, the most frequent kind loses its oldest entry, so that the many disputes of one faulty
 * worker hide neither its exclusion nor a failed input.
 */
final class RecentIncidents {
    private static final int INCIDENTS_MAX = 100;

    private final List<Incident> incidents = new ArrayList<>();

    void add(Incident incident) {
        incidents.add(incident);
        if (incidents.size() > INCIDENTS_MAX) {
            IncidentKind frequent = mostFrequentKind();
            int oldest = 0;
            while (incidents.get(oldest).what() != frequent) {
                oldest++;
            }
            incidents.remove(oldest);
        }
    }

    private IncidentKind mostFrequentKind() {
        Map<IncidentKind, Integer> counts = new EnumMap<>(IncidentKind.class);
        incidents.forEach(incident -> counts.merge(incident.what(), 1, Integer::sum));
        return Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey();
    }

    /** Returns a copy, oldest first. */
    List<Incident> toList() {
        return List.copyOf(incidents);
    }
}
