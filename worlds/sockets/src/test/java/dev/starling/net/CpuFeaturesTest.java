package dev.starling.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lines of /proc/cpuinfo, shortened. */
class CpuFeaturesTest {
    @ParameterizedTest
    @CsvSource({
        "flags : fpu avx avx2 avx512f avx512dq avx512ifma vaes, true",
        "flags : fpu avx avx2 avx_vnni avx_ifma, true",
        "flags : fpu ssse3 avx avx2 vaes vpclmulqdq, false",
        "flags : fpu avx avx2 avx512f avx512dq avx512bw, false",
        "'', false"
    })
    void the_two_extensions_that_multiply_are_recognised(String processor, boolean multiplies) {
        assertThat(CpuFeatures.hasVectors(processor)).isEqualTo(multiplies);
    }
}
