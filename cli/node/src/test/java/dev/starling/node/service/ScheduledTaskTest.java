package dev.starling.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ScheduledTaskTest {
    @Test
    void a_domain_account_is_named_with_its_domain() {
        assertThat(taskInDomain("OFFICE")).contains("<UserId>OFFICE\\").doesNotContain("<UserId>DESKTOP");
    }

    @Test
    void a_local_account_is_named_with_the_computer_instead_of_the_workgroup() {
        assertThat(taskInDomain("WORKGROUP")).contains("<UserId>DESKTOP\\").doesNotContain("<UserId>WORKGROUP");
    }

    private static String taskInDomain(String domain) {
        return new ScheduledTask(Map.of("USERDOMAIN", domain, "COMPUTERNAME", "DESKTOP"))
                .content(new ServiceDefinition(() -> Path.of("starling"), List.of("up"), Map.of(), Path.of("up.log")));
    }
}
