package dev.starling.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesCrudDispatcher;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.fabric8.mockwebserver.Context;
import io.fabric8.mockwebserver.MockWebServer;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The manifest as Kubernetes' own types read it, and as an API server in this process takes it. */
class IndexedJobTest {
    private static final List<String> ARGUMENTS =
            List.of("lab", "share", "--pods", "1000", "--", "simulate", "gossip", "--peers", "1000");

    private static Job parsed(IndexedJob job) {
        return Serialization.unmarshal(job.yaml(), Job.class);
    }

    @Test
    @Tag("system")
    void an_api_server_takes_it_and_gives_it_back() {
        Job job = parsed(new IndexedJob("starling", "registry.example/starling:1", 1000, ARGUMENTS));
        KubernetesMockServer server = new KubernetesMockServer(
                new Context(), new MockWebServer(), new HashMap<>(), new KubernetesCrudDispatcher(), false);
        server.init(InetAddress.getLoopbackAddress(), 0);
        try (KubernetesClient client = server.createClient()) {
            client.batch().v1().jobs().inNamespace("lab").resource(job).create();
            Job back = client.batch()
                    .v1()
                    .jobs()
                    .inNamespace("lab")
                    .withName("starling")
                    .get();
            assertThat(back.getSpec()).isEqualTo(job.getSpec());
            assertThat(back.getSpec().getCompletionMode()).isEqualTo("Indexed");
            assertThat(back.getSpec().getCompletions()).isEqualTo(1000);
            assertThat(back.getSpec().getParallelism()).isEqualTo(1000);
        } finally {
            server.destroy();
        }
    }

    @Test
    @Tag("system")
    void it_has_no_field_that_kubernetes_does_not_know() {
        Job job = parsed(new IndexedJob("starling", "starling:1", 3, ARGUMENTS));
        PodSpec pod = job.getSpec().getTemplate().getSpec();
        Container container = pod.getContainers().getFirst();
        assertThat(List.of(
                        job.getAdditionalProperties(),
                        job.getMetadata().getAdditionalProperties(),
                        job.getSpec().getAdditionalProperties(),
                        job.getSpec().getTemplate().getAdditionalProperties(),
                        pod.getAdditionalProperties(),
                        pod.getSecurityContext().getAdditionalProperties(),
                        container.getAdditionalProperties(),
                        container.getResources().getAdditionalProperties(),
                        container.getSecurityContext().getAdditionalProperties()))
                .allMatch(Map::isEmpty);
        assertThat(container.getArgs()).isEqualTo(ARGUMENTS);
        assertThat(container.getResources().getLimits().get("memory").getNumericalAmount())
                .isEqualByComparingTo("1073741824");
    }

    @Test
    void arguments_arrive_as_they_were_written() {
        List<String> odd = List.of("a \"b\" \\ c", "no: yaml", "- nor this", "#", "ünï\tcode", "");
        assertThat(parsed(new IndexedJob("n", "i", 1, odd))
                        .getSpec()
                        .getTemplate()
                        .getSpec()
                        .getContainers()
                        .getFirst()
                        .getArgs())
                .isEqualTo(odd);
        assertThat(new IndexedJob("n", "i", 1, List.of("$(HOME)")).yaml())
                .as("Kubernetes reads two dollars as one that stands for no variable")
                .contains("- \"$$(HOME)\"\n");
    }

    @Test
    void the_name_is_one_that_pods_can_have() {
        String name = new IndexedJob("Starling lab run " + "x".repeat(60) + "!", "i", 1, List.of()).name();
        assertThat(name).startsWith("starling-lab-run-x").hasSize(50).matches("[a-z0-9]([-a-z0-9]*[a-z0-9])?");
        assertThat(new IndexedJob("-a b-", "i", 1, List.of()).name()).isEqualTo("a-b");
    }
}
