package dev.starling.testbed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.SpanRecord;
import dev.starling.core.TraceContext;
import dev.starling.core.Tracing;
import dev.starling.peer.Traced;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs that were compiled against a release call {@link Traced} with a {@link ScopedValue.CallableOp}. */
class ReleasedTracedTest {
    @ParameterizedTest
    @ValueSource(strings = {"in", "within"})
    void the_released_signature_runs_its_operation_within_the_span(String name) throws Throwable {
        MethodHandle released = MethodHandles.publicLookup()
                .findVirtual(Traced.class, name, MethodType.methodType(Object.class, ScopedValue.CallableOp.class));
        Traced span = Traced.begin(Tracing.NONE, "ann", "work", SpanRecord.Kind.CLIENT);
        ScopedValue.CallableOp<Optional<TraceContext>, IOException> current =
                () -> Optional.ofNullable(Traced.current());
        ScopedValue.CallableOp<Object, IOException> failing = () -> {
            throw new IOException("full");
        };

        assertThat(released.invoke(span, current)).isEqualTo(Optional.of(span.context()));
        assertThatThrownBy(() -> released.invoke(span, failing)).isExactlyInstanceOf(IOException.class);
        assertThat(Traced.current()).isNull();
    }
}
