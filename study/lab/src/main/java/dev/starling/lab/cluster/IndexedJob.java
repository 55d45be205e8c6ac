package dev.starling.lab.cluster;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * A Kubernetes indexed Job whose pods each execute a part of a command's runs. Kubernetes numbers the pods in
 * {@code JOB_COMPLETION_INDEX} and restarts those that fail.
 *
 * @param name the name of the Job, reduced to letters, digits and dashes
 * @param image the image that {@code dist/container} builds, by the name under which the cluster finds it
 * @param pods the number of pods
 * @param arguments the arguments of {@code starling}, which are the same in each pod
 */
public record IndexedJob(String name, String image, int pods, List<String> arguments) {
    /** A pod's host name is the Job's name followed by a number, and is limited to 63 characters. */
    private static final int NAME_MAX = 50;

    public IndexedJob {
        name = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
        name = name.substring(0, Math.min(name.length(), NAME_MAX)).replaceAll("^-|-$", "");
        arguments = List.copyOf(arguments);
    }

    /** Returns the manifest for {@code kubectl apply}. */
    public String yaml() {
        String list = arguments.stream()
                .map(argument -> "        - " + quoted(argument) + "\n")
                .collect(Collectors.joining());
        return """
                apiVersion: batch/v1
                kind: Job
                metadata:
                  name: %1$s
                spec:
                  completionMode: Indexed
                  completions: %3$d
                  parallelism: %3$d
                  backoffLimit: %4$d
                  template:
                    spec:
                      restartPolicy: Never
                      automountServiceAccountToken: false
                      securityContext:
                        runAsNonRoot: true
                        seccompProfile:
                          type: RuntimeDefault
                      containers:
                      - name: share
                        image: %2$s
                        # The image's own start, with more of the memory for the heap.
                        command:
                        - /opt/starling/runtime/bin/java
                        - -XX:MaxRAMPercentage=75
                        - "@/opt/starling/options"
                        args:
                %5$s        resources:
                          requests:
                            cpu: "1"
                            memory: 1Gi
                          limits:
                            memory: 1Gi
                        securityContext:
                          allowPrivilegeEscalation: false
                          capabilities:
                            drop:
                            - ALL
                """.formatted(name, quoted(image), pods, Math.max(6, pods), list);
    }

    /** Quotes a string as JSON, which is also valid YAML, and escapes Kubernetes variable references. */
    private static String quoted(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (char c : text.replace("$(", "$$(").toCharArray()) {
            if (c == '"' || c == '\\') {
                quoted.append('\\').append(c);
            } else if (c < ' ' || c == 0x7f) {
                quoted.append(String.format("\\u%04x", (int) c));
            } else {
                quoted.append(c);
            }
        }
        return quoted.append('"').toString();
    }
}
