package dev.starling.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ObservedDriverTest {
    @Test
    void no_default_method_hides_the_implementation_of_the_world() {
        assertThat(ObservedDriver.class.getMethods())
                .noneMatch(method -> method.getDeclaringClass().equals(WorldDriver.class));
    }
}
