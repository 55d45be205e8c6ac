package dev.starling.cluster;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * A Kubernetes Job whose pods each do a share of a command's runs. Kubernetes numbers them in {@code JOB_COMPLETION_INDEX}, and starts one
 * again that has failed.
 *
 * @param name of the Job; letters, digits and dashes
 * @param image the container that {@code dist/container} makes, by the name under which the cluster finds it
 * @param pods how many
 * @param arguments of {@code starling}, the same in each pod
 */
public record IndexedJob(String name, String image, int pods, List<String> arguments) {
    /** The pods' host names are the Job's with a number behind it, and have 63 characters at most. */
    private static final int NAME_MAX = 50;

    public IndexedJob {
        name = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
        name = name.substring(0, Math.min(name.length(), NAME_MAX)).replaceAll("^-|-$", "");
        arguments = List.copyOf(arguments);
    }

    /** The manifest, for {@code kubectl apply}. */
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

    /** A string as JSON has it, which YAML takes; without what Kubernetes would put variables in place of. */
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
